//! Keys of Consul's key-value store in scripts and in the source of programs: where instances register and deregister.
//!
//! This reads no language. It finds three forms that look the same in all of them, and of these only the ones that store a server:
//! `…/v1/kv/upstreams/shop/$IP:$PORT`, `consul kv put upstreams/shop/10.0.0.5:80`, and `kv->put('upstreams/shop/' . $ip . ':' . $port)`.

use crate::source::{Source, Span, Spanned};

/// How far a command or a call is read, in bytes.
const LONGEST: usize = 600;

/// The keys in a text, in order.
#[derive(Debug, Default)]
pub struct Keys {
    /// Each place that writes or removes an instance.
    pub uses: Vec<KeyUse>,
    /// Whether the text names Consul, so that a call such as `kv.put` is certainly one for its store.
    pub names_consul: bool,
}

/// A place that writes or removes an instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyUse {
    /// The folder as written, up to the slash before `IP:PORT`.
    pub folder: Spanned<String>,
    /// Whether the instance is removed.
    pub removes: bool,
    /// Whether the form alone shows that the store is Consul's.
    pub is_certain: bool,
    /// The end of the key, if it is written out and is no `IP:PORT`.
    pub malformed: Option<Span>,
}

/// Whether a text registers instances.
#[must_use]
pub fn has_instances(text: &str) -> bool {
    !scan(text).is_empty()
}

/// Finds the keys in a text.
#[must_use]
pub fn read(source: &Source) -> Keys {
    read_text(source.text(), source.base())
}

/// Finds the keys in a text that begins at `base` in the common space of offsets.
#[must_use]
pub fn read_text(text: &str, base: u32) -> Keys {
    let place = |offset: usize| base.saturating_add(u32::try_from(offset).unwrap_or(u32::MAX));
    let uses = scan(text).into_iter().map(|found| KeyUse {
        folder: Spanned::new(text[found.start..found.end].to_owned(), Span::new(place(found.start), place(found.end))),
        removes: found.removes,
        is_certain: found.is_certain,
        malformed: found.malformed.map(|end| Span::new(place(found.end), place(end))),
    });
    let uses: Vec<KeyUse> = uses.collect();
    let names_consul = !uses.is_empty() && text.to_ascii_lowercase().contains("consul");
    Keys { uses, names_consul }
}

struct Found {
    start: usize,
    end: usize,
    removes: bool,
    is_certain: bool,
    /// Where a key ends that is no `IP:PORT`.
    malformed: Option<usize>,
}

fn scan(text: &str) -> Vec<Found> {
    let bytes = text.as_bytes();
    let keys = memchr::memchr2_iter(b'k', b'K', bytes).filter(|at| matches!(bytes.get(at + 1), Some(b'v' | b'V')));
    keys.filter(|at| *at == 0 || !bytes[at - 1].is_ascii_alphanumeric()).filter_map(|at| key(text, at)).collect()
}

/// The use of a key at this `kv`.
fn key(text: &str, at: usize) -> Option<Found> {
    let (start, end) = statement(text, at);
    if ["#", "//", "*", "/*"].iter().any(|comment| text[start..].trim_start().starts_with(comment)) {
        return None;
    }
    let (whole, after) = (&text[start..end], &text[at + 2..end]);
    if text[start..at].ends_with("/v1/") && after.starts_with('/') {
        let removes = whole.contains("DELETE") || whole.contains("delete(");
        let writes = ["PUT", "put(", "Put(", "--upload-file", " -T"].iter().any(|word| whole.contains(word));
        return (writes || removes).then(|| folder(text, at + 3, end, removes, true)).flatten();
    }
    if text[start..at].trim_end().ends_with("consul") {
        let rest = after.trim_start();
        let (verb, rest) = rest.split_once(char::is_whitespace)?;
        let mut rest = rest.trim_start();
        while rest.starts_with('-') {
            rest = rest.split_once(char::is_whitespace)?.1.trim_start();
        }
        let quoted = usize::from(rest.starts_with(['"', '\'']));
        let from = end - rest.len() + quoted;
        return matches!(verb, "put" | "delete").then(|| folder(text, from, end, verb == "delete", true)).flatten();
    }
    // `$this->kv->put('`, `consul.kv.delete("`, `client.kv().put(f'`
    let name = after.bytes().take_while(u8::is_ascii_alphanumeric).count();
    let rest = after[name..].strip_prefix("()").unwrap_or(&after[name..]);
    let rest = rest.strip_prefix("->").or_else(|| rest.strip_prefix('.'))?;
    let (method, rest) = rest.split_once('(')?;
    let method = method.trim().to_ascii_lowercase();
    let removes = ["delete", "del", "remove"].iter().any(|verb| method.starts_with(verb));
    let writes = ["put", "set"].iter().any(|verb| method.starts_with(verb));
    let rest = rest.trim_start().trim_start_matches(['f', 'b', 'r']);
    let quoted =
        method.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') && rest.starts_with(['"', '\'']);
    ((writes || removes) && quoted).then(|| folder(text, end - rest.len() + 1, end, removes, false)).flatten()
}

/// The command or call around a place: its line, with those that it continues and that continue it.
fn statement(text: &str, at: usize) -> (usize, usize) {
    let continued = |line: &str| line.trim_end().ends_with(['\\', '(', ',']);
    let floor = text.floor_char_boundary(at.saturating_sub(LONGEST));
    let ceiling = text.ceil_char_boundary(at.saturating_add(LONGEST).min(text.len()));
    let mut start = text[floor..at].rfind('\n').map_or(floor, |found| floor + found + 1);
    while start > floor {
        let before = text[floor..start - 1].rfind('\n').map_or(floor, |found| floor + found + 1);
        if !continued(&text[before..start - 1]) {
            break;
        }
        start = before;
    }
    let mut end = at;
    loop {
        let line = end;
        end = text[line..ceiling].find('\n').map_or(ceiling, |found| line + found);
        if end == ceiling || !continued(&text[line..end]) {
            return (start, end);
        }
        end += 1;
    }
}

/// The folder of a key that begins at `start`, if an instance is stored there: `IP:PORT` or variables follow after its last slash.
fn folder(text: &str, start: usize, end: usize, removes: bool, is_certain: bool) -> Option<Found> {
    let rest = text.get(start..end)?;
    let stops = |c: char| c.is_whitespace() || "'\"`$%{}?()<>;,#\\".contains(c);
    let length = rest.find(stops).unwrap_or(rest.len());
    let (written, follows) = rest.split_at(length);
    let slash = written.rfind('/')? + 1;
    let last = &written[slash..];
    let is_ip = |host: &str| host.parse::<std::net::Ipv4Addr>().is_ok();
    let lacks_port = is_ip(last) && is_certain && !follows.contains([':', '$', '+']);
    // A word in capitals is a placeholder.
    let has_name = last.split_once(':').is_some_and(|(host, _)| !is_ip(host) && !host.contains(char::is_uppercase));
    let malformed = (lacks_port || has_name).then_some(start + length);
    let stores = if last.is_empty() { follows.contains(':') } else { last.contains(':') || lacks_port };
    let named = written[..slash].bytes().any(|byte| byte != b'/');
    (stores && named).then_some(Found { start, end: start + slash, removes, is_certain, malformed })
}

#[cfg(test)]
mod tests {
    use super::read_text;

    /// The folders in a text: `+` is written, `-` removed, `?` perhaps not in Consul.
    fn found(text: &str) -> Vec<String> {
        let keys = read_text(text, 7);
        for found in &keys.uses {
            let span = found.folder.span;
            assert_eq!(&text[span.start as usize - 7..span.end as usize - 7], found.folder.value);
        }
        let shown = keys.uses.iter().map(|found| {
            let sign = if found.removes { "-" } else { "+" };
            format!("{sign}{}{}", found.folder.value, if found.is_certain { "" } else { "?" })
        });
        shown.collect()
    }

    #[test]
    fn instances_are_stored_in_many_languages() {
        for (text, expected) in [
            (r#"curl -X PUT -d '{"weight":1}' "http://$C:8500/v1/kv/upstreams/shop/$IP:$PORT""#, "+upstreams/shop/"),
            ("curl -s -X DELETE \\\n  http://consul:8500/v1/kv/upstreams/shop/10.0.0.5:80\n", "-upstreams/shop/"),
            (r#"requests.put(f"http://consul:8500/v1/kv/upstreams/shop/{ip}:{port}", json=value)"#, "+upstreams/shop/"),
            ("requests.put(\n    'http://consul:8500/v1/kv/a/b/%s:%d' % (ip, port),\n    data=x)", "+a/b/"),
            ("consul kv put -http-addr=c:8500 \"upstreams/shop/$IP:$PORT\" '{}'", "+upstreams/shop/"),
            ("consul kv delete upstreams/shop/10.0.0.5:80", "-upstreams/shop/"),
            (
                r"3 $this->$kv->put('/upstream/swaft_server/' . env('IP') . ':' . env('PORT'), '{}');",
                "+/upstream/swaft_server/?",
            ),
            (r#"consul.kv.del("a/b/" + ip + ":" + port)"#, "-a/b/?"),
        ] {
            assert_eq!(found(text), [expected], "{text}");
        }
    }

    #[test]
    fn other_keys_are_left_alone() {
        for text in [
            "curl http://consul:8500/v1/kv/upstreams/shop/?recurse",
            "curl -X PUT -d 5 http://consul:8500/v1/kv/config/limit",
            "curl -X PUT http://consul:8500/v1/kv/$KEY/$IP:$PORT",
            "curl -X PUT http://consul:8500/v1/kv/shop-$STAGE/$IP:$PORT",
            "# curl -X PUT http://consul:8500/v1/kv/upstreams/shop/$IP:$PORT",
            "kv.get('a/b/' + ip + ':1')",
            "kv",
            "mkv.put('a/b/' + ip + ':1')",
            "é/v1/kv/é",
        ] {
            assert_eq!(found(text), [""; 0], "{text}");
        }
    }
}
