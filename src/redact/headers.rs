//! Values of HTTP headers and of ACLs in the lines of HAProxy and nginx: any word can be a key there.

use std::ops::Range;

use crate::suggest::is_one_step;

/// Words that the name of a header follows, and then its value.
const SETTERS: [&str; 19] = [
    "add-header",
    "add_header",
    "fastcgi_param",
    "grpc_set_header",
    "hdr",
    "more_set_headers",
    "more_set_input_headers",
    "presetenv",
    "proxy_set_header",
    "replace-header",
    "replace-value",
    "reqadd",
    "rspadd",
    "scgi_param",
    "set",
    "set-header",
    "setenv",
    "uwsgi_param",
    "-H",
];

/// Standard headers that hold no secrets, and that findings are about. A `-` at the end stands for any rest.
const OPEN_HEADERS: &str = "accept accept- access-control- allow alt-svc cache-control connection content- cross-origin- \
    expires feature-policy host keep-alive permissions-policy pragma referrer-policy retry-after \
    strict-transport-security upgrade vary x-accel-buffering x-content-type-options x-download-options x-forwarded-for \
    x-forwarded-host x-forwarded-port x-forwarded-proto x-forwarded-protocol x-forwarded-scheme x-forwarded-ssl \
    x-frame-options x-permitted-cross-domain-policies x-real-ip x-robots-tag x-xss-protection";

/// Beginnings of what ACLs compare in order to route: addresses, host names, paths, states.
const OPEN_FETCHES: [&str; 9] = ["dst", "method", "nbsrv", "path", "req.ssl_", "req_ssl_", "src", "srv_", "ssl_fc"];

/// The places of these values in a line; variables are left out.
pub(super) fn header_values(line: &str) -> Vec<Range<usize>> {
    let is_open_fetch = |word: &str| OPEN_FETCHES.iter().any(|start| word.to_ascii_lowercase().starts_with(start));
    let words: Vec<&str> = line.split_whitespace().collect();
    let is_haproxy =
        words.iter().any(|word| matches!(*word, "if" | "unless")) && !words.iter().any(|word| word.ends_with(';'));
    let (mut found, mut hides, mut quoted) = (Vec::new(), false, false);
    for (n, word) in words.iter().copied().enumerate() {
        let before = |steps: usize| n.checked_sub(steps).map_or("", |n| words[n]);
        hides &= quoted || !matches!(word, "if" | "unless" | "{" | "}" | "hdr" | "always;");
        let value = word.trim_matches(['"', '\'', ';', ')']);
        let is_variable = (value.starts_with("%[") && !value.starts_with("%[str("))
            || value
                .strip_prefix('$')
                .is_some_and(|name| name.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_'));
        let is_syntax = matches!(word, "-i" | "-m" | "-f" | "--" | "=" | "!=" | "~" | "~*" | "!~")
            || matches!(before(1), "-m" | "-f");
        if hides && !is_variable && !is_syntax && !value.is_empty() {
            let start = value.as_ptr() as usize - line.as_ptr() as usize;
            found.push(start..start + value.len());
        }
        quoted ^= word.matches('"').count() % 2 == 1;
        hides &= quoted || !word.ends_with(';');
        let is_header = match before(1) {
            // A variable of nginx that a header may get.
            "set" => word.starts_with('$') && super::may_be_secret(word, ""),
            setter => SETTERS.iter().any(|known| resembles(setter, known)) && !is_open_header(word),
        };
        // `option httpchk GET / HTTP/1.1\r\nNAME:\ VALUE`
        let in_request = word.rsplit_once(r"\r\n").is_some_and(|(_, name)| name.contains(':') && !is_open_header(name));
        let is_fetch = (before(2) == "acl" && n <= 3) || (is_haproxy && matches!(before(1), "{" | "!{"));
        let is_acl = is_fetch && !is_open_fetch(word) && !word.to_ascii_lowercase().contains("(host)");
        let is_compared = (word.contains("($") || before(1) == "(")
            && (["$http_", "$arg_", "$cookie_"].iter().any(|of| word.contains(of))
                || (word.contains('$') && super::is_secret_name(word)));
        let is_login = (word.trim_start_matches(['"', '\'']).trim_end_matches('\\') == "AUTH" && n > 0)
            || resembles(word, "secure_link_md5");
        hides |= is_login || is_header || in_request || is_acl || is_compared;
    }
    found
}

/// Whether a word is the name of an open header, also in quotes or before a `:`.
fn is_open_header(word: &str) -> bool {
    let name = word.trim_matches(['"', '\'']).split(':').next().unwrap_or_default().to_ascii_lowercase();
    OPEN_HEADERS.split(' ').any(|open| name == open || (open.ends_with('-') && name.starts_with(open)))
}

/// Whether a word is this keyword, or a slip of it: findings quote just those lines.
fn resembles(word: &str, keyword: &str) -> bool {
    word == keyword || (keyword.len() > "set".len() && is_one_step(word, keyword))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_standard_headers_show_their_values() {
        for (line, is_hidden) in [
            ("add_header X-Frame-Options \"DENY\" always;", false),
            ("more_set_headers 'Cache-Control: no-store';", false),
            ("http-response set-header Access-Control-Allow-Origin *", false),
            ("add_header X-Api-Key \"plumtree\";", true),
            ("add_header Set-Cookie id=plumtree;", true),
            ("proxy_set_header Host-Token plumtree;", true),
        ] {
            assert_eq!(header_values(line).len(), usize::from(is_hidden), "{line}");
        }
    }
}
