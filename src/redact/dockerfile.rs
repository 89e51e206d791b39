//! Passwords that a Dockerfile puts into the settings or the history of its image.

use std::ops::Range;

use crate::readers::dockerfile::{self, Form, Pair};
use crate::secret_scan::commands::{merged, passwords_in, passwords_in_lists};
use crate::source::{SourceMap, Span};

use super::stand_in::is_stand_in;
use super::written::{has_plain_password, is_written_out};

/// Their places, in order. The history has every instruction, so all count.
#[must_use]
pub fn dockerfile_passwords(text: &str) -> Vec<Range<usize>> {
    let mut sources = SourceMap::new();
    let Some(id) = sources.add("Dockerfile", text.to_owned()) else { return Vec::new() };
    let (file, _) = dockerfile::read(sources.get(id));
    // Every replacement keeps the length.
    let mut joined = text.replace("\\\r\n", "   ").replace("\\\n", "  ");
    for comment in file.comments.iter().copied().map(range).filter(|place| text.get(place.clone()).is_some()) {
        joined.replace_range(comment.clone(), &" ".repeat(comment.len()));
    }
    // Here-documents lie between an instruction and the next one.
    let ends = file.instructions.iter().skip(1).map(|next| next.span.start as usize).chain([text.len()]);
    let mut found = Vec::new();
    for (instruction, end) in file.instructions.iter().zip(ends) {
        let start = instruction.span.start as usize;
        let written = joined.get(start..end).unwrap_or_default();
        let inner = if let Form::Instruction(inner) = &instruction.form { &**inner } else { instruction };
        let mut places: Vec<_> = inner.pairs().iter().flat_map(|pair| in_pair(pair, text)).collect();
        if inner.pairs().is_empty() {
            let within = [passwords_in(written), passwords_in_lists(written)].concat();
            let within = within.into_iter().filter(|place| is_written_out(&written[place.clone()]));
            places.extend(within.map(|place| start + place.start..start + place.end));
        }
        let lower = written.to_ascii_lowercase();
        let has_public_keys = lower.contains("gpg") || lower.contains("apt-key");
        places.retain(|place| {
            text.get(place.clone()).is_some_and(|word| !(word.is_empty() || has_public_keys && is_fingerprint(word)))
        });
        found.extend(places.into_iter().filter(|place| !is_stand_in(text, place)));
    }
    merged(found)
}

/// Of `ENV`, `ARG` and `LABEL`.
fn in_pair(pair: &Pair, text: &str) -> Vec<Range<usize>> {
    let Some(value) = &pair.value else { return Vec::new() };
    // A variable without a known value is no password, whatever the name says.
    let name = if value.is_known || !value.text.starts_with('$') { pair.name.value.as_str() } else { "" };
    if !has_plain_password(name, &value.text) {
        return Vec::new();
    }
    let bare = |span: Span| {
        let written = text.get(range(span)).unwrap_or_default();
        let start = span.start as usize + written.len() - written.trim_start_matches(['"', '\'']).len();
        start..start + written.trim_matches(['"', '\'']).len()
    };
    let whole = bare(value.span);
    let within = passwords_in(text.get(whole.clone()).unwrap_or_default());
    if within.is_empty() || super::names_secret(name) {
        return value.from.iter().copied().map(bare).chain([whole]).collect();
    }
    within.into_iter().map(|place| whole.start + place.start..whole.start + place.end).collect()
}

/// The name of a public key, with which images verify their downloads.
fn is_fingerprint(word: &str) -> bool {
    let digits = word.trim_start_matches("0x");
    matches!(digits.len(), 8 | 16 | 40) && digits.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// The only text of a map begins at 0.
const fn range(span: Span) -> Range<usize> {
    span.start as usize..span.end as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(lines: &str) -> Vec<String> {
        let text = format!("FROM debian:13\n{lines}\nUSER app\n");
        dockerfile_passwords(&text).into_iter().map(|place| text[place].to_owned()).collect()
    }

    #[test]
    fn every_instruction_can_show_a_password() {
        for lines in [
            "ENV DB_PASSWORD=tulip",
            "ENV DB_PASSWORD tulip",
            "env A=b \\\n  # why\n  DB_PASSWORD=\"tulip\"",
            "ENV A=b \\\r\n  DB_PASSWORD=tulip\r",
            "ENV DB=postgres://shop:tulip@$HOST/shop",
            "ARG NPM_TOKEN=tulip",
            "ONBUILD ENV DB_PASSWORD tulip",
            "LABEL shop.api-token=tulip",
            r#"CMD ["redis-server", "--requirepass", "tulip"]"#,
            "ENTRYPOINT serve --password \\\n  tulip",
            "HEALTHCHECK --interval=5s CMD mysqladmin ping -ptulip",
            "RUN curl -u me:tulip https://shop.example/",
            "RUN <<END\nmysql -ptulip\nEND",
            "RUN echo 'root:tulip' | chpasswd",
            "RUN pip install tiktoken==0.7.0 -i https://me:tulip@shop.example/",
            "RUN echo \"password: tulip\" > a.yml",
            "ADD https://me:tulip@shop.example/a /a",
        ] {
            assert_eq!(found(lines), ["tulip"], "{lines}");
        }
        assert!(found("ARG WORD=tulip\nENV DB_PASSWORD=$WORD").contains(&"tulip".to_owned()));
        assert_eq!(found("ENV API_TOKEN=build-7kq205x"), ["build-7kq205x"]);
        assert_eq!(found("ENV API_TOKEN=fake-tulip"), ["fake-tulip"]);
    }

    #[test]
    fn what_only_leads_to_a_password_is_none() {
        for lines in [
            "# ENV DB_PASSWORD=tulip",
            "ARG NPM_TOKEN\nENV NPM_TOKEN=$NPM_TOKEN",
            "ENV DB_PASSWORD_FILE=/run/secrets/db API_TOKEN=\"\"",
            "ENV GPG_KEY A035C8C19219BA821ECEA86B64E628F8D684696D",
            "RUN apt-key adv --recv-key 64E628F8D684696D",
            "RUN SECRET_KEY=dummy python manage.py collectstatic",
            "RUN SECRET_KEY_BASE=\"build-only\" rails assets:precompile",
            "RUN DATABASE_URL=postgres://dummy:dummy@localhost/dummy npx prisma generate",
            "ARG SENTRY_AUTH_TOKEN=unset",
            "RUN usermod --password '*' app",
            "RUN echo \"app ALL=(ALL) NOPASSWD: ALL\" >> /etc/sudoers",
            "RUN echo \"app:$WORD\" | chpasswd",
            "RUN git clone https://${TOKEN}:x-oauth-basic@shop.example/a",
            "RUN pip install tiktoken==0.7.0 && apk add passwd=1.2-r0",
            "ENV SSL_KEY=certs/server.key GOOGLE_APPLICATION_CREDENTIALS=key.json",
            "LABEL description=\"Resets a password: quickly\"",
            r#"CMD ["jupyter", "--NotebookApp.token=''", "--no-browser"]"#,
            "RUN adduser --disabled-password app",
            "RUN --mount=type=secret,id=token TOKEN=$(cat /run/secrets/token) make",
            "CMD redis-server --requirepass \"$password\"",
        ] {
            assert_eq!(found(lines), [""; 0], "{lines}");
        }
    }
}
