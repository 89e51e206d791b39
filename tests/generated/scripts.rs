//! Here-documents and `envsubst`.

use hacc::check::lint_files;
use hacc::source::SourceMap;
use hacc::world::Memory;

use super::{has, places};
use crate::common::folder::Folder;
use crate::common::sweep::scaled;

const PROXY: &str = "defaults\n timeout connect 5s\nfrontend f\n bind :80\n default_backend $POOL\nbackend app\n server a 10.0.0.1:80\n";
const SITE: &str =
    "server {\n listen ${PORT};\n location / {\n  proxy_set_header Host $host;\n  proxy_pass http://10.0.0.1;\n }\n}\n";
const STARTED: &str = "services:\n  lb:\n    image: haproxy:2.8.5\n    environment: {POOL: gone}\n    \
                       volumes: ['./:/in:ro']\n    command: sh /in/start.sh\n";

fn errors(files: &[(&str, &str)]) -> Vec<String> {
    places(&Folder::new(files).lint(&["--format", "json", "--level", "error"]))
}

fn script(commands: &str) -> String {
    format!(
        "{}\nexec haproxy -f /tmp/haproxy.cfg\n",
        commands.replace("TEXT", PROXY).replace("FILE", "/tmp/haproxy.cfg")
    )
}

#[test]
fn start_scripts_get_the_variables_of_their_service() {
    for (commands, place) in [
        ("cat >FILE <<E\nTEXTE", Some("start.sh:6")),
        ("cat <<E | tee FILE >/dev/null\nTEXTE", Some("start.sh:6")),
        ("sh -c 'cat >FILE' <<E\nTEXTE", Some("start.sh:6")),
        ("envsubst >FILE <<'E'\nTEXTE", Some("start.sh:6")),
        ("POOL=${POOL:-app}\ncat >FILE <<E\nTEXTE", Some("start.sh:7")),
        ("cat >FILE <<E\nTEXT server b $(address):80\nE", Some("start.sh:6")),
        ("cat >FILE <<E\nTEXTbackend $(name)\nE", None),
        ("envsubst </in/lb.tpl >FILE", Some("lb.tpl:5")),
        ("cat /in/lb.tpl | envsubst '$POOL' >/tmp/x\nmv /tmp/x FILE", Some("lb.tpl:5")),
        ("envsubst '$OTHER' </in/lb.tpl >FILE", None),
        ("POOL=app envsubst </in/lb.tpl >FILE", None),
        ("POOL=$(hostname)\ncat >FILE <<E\nTEXTE", None),
        ("cat >FILE <<'E'\nTEXTE", None),
        ("cat >FILE <<E\nTEXTE\ncat >>FILE <<E\nbackend gone\n server a 10.0.0.2:80\nE", None),
        ("cat >FILE <<E\nTEXTE\necho backend gone >>FILE", None),
        ("if [ $1 ]; then cat >FILE <<E\nglobal\nE\nelse cat >FILE <<E\nTEXTE\nfi", None),
    ] {
        let found = errors(&[("compose.yaml", STARTED), ("start.sh", &script(commands)), ("lb.tpl", PROXY)]);
        assert_eq!(found, Vec::from_iter(place.map(|place| format!("backend-missing {place}"))), "{commands}");
    }
}

#[test]
fn dockerfiles_and_commands_of_compose_have_here_documents() {
    for head in ["COPY <<E", "RUN cat <<E >"] {
        let recipe =
            format!("FROM haproxy:2.8.5\nARG POOL=gone\n{head} /usr/local/etc/haproxy/haproxy.cfg\n{PROXY}E\n");
        let built = |build: &str| {
            errors(&[("compose.yaml", &format!("services:\n  lb:\n    build: {build}\n")), ("Dockerfile", &recipe)])
        };
        assert_eq!(built("."), ["backend-missing Dockerfile:8"], "{head}");
        assert!(built("{context: ., args: {POOL: app}}").is_empty(), "{head}");
    }
    let code = script("cat >FILE <<E\nTEXTE").replace('$', "$$").replace('\n', "\n      ");
    let compose = STARTED.replace(" sh /in/start.sh", &format!("\n    - sh\n    - -c\n    - |\n      {code}"));
    for text in [compose.replace('\n', "\r\n"), compose] {
        assert_eq!(errors(&[("compose.yaml", &text)]), ["backend-missing compose.yaml:15"]);
    }
}

#[test]
fn the_nginx_image_renders_its_templates_for_each_service() {
    let service = |name: &str, port: &str| {
        format!(
            "  {name}:\n    image: nginx:1.27.0\n    environment: [PORT={port}]\n    volumes: ['./t:/etc/nginx/templates']\n"
        )
    };
    let compose =
        ["services:\n".to_owned(), service("good", "80"), service("bad", "99999"), service("open", "$P")].concat();
    let said = Folder::new(&[("compose.yaml", &compose), ("t/a.conf.template", SITE)])
        .lint(&["--format", "json", "--level", "error"]);
    assert!(matches!(&places(&said)[..], [one] if one.ends_with(" t/a.conf.template:2")), "{said:?}");
    has(&said.out, "for `bad` with `PORT` = `99999` (compose.yaml:8)");
    has(&said.err, "unknown values (`PORT`)");
}

#[test]
fn envsubst_knows_no_defaults() {
    let ignored =
        |files: &[(&str, &str)]| places(&Folder::new(files).lint(&["--format", "json", "--select", "part-ignored"]));
    let usual = "envsubst </in/lb.tpl >FILE";
    for (commands, text, is_found) in [
        (usual, "${POOL:-app}", true),
        (usual, "${UNSET:-$POOL}", true),
        (usual, "${POOL%x}", true),
        (usual, "\"${POOL-app}\"", false),
        (usual, "app # ${POOL:-app}", false),
        ("go install github.com/a8m/envsubst\nenvsubst </in/lb.tpl >FILE", "${POOL:-app}", false),
    ] {
        let template = PROXY.replace("$POOL", text);
        let found = ignored(&[("compose.yaml", STARTED), ("start.sh", &script(commands)), ("lb.tpl", &template)]);
        assert_eq!(found, Vec::from_iter(is_found.then_some("part-ignored lb.tpl:5")), "{commands} {text}");
    }
    let compose = "services:\n  web:\n    image: nginx:1.27.0\n    volumes: ['./t:/etc/nginx/templates']\n";
    let found = ignored(&[("compose.yaml", compose), ("t/a.conf.template", &SITE.replace("PORT", "PORT:-80"))]);
    assert_eq!(found, ["part-ignored t/a.conf.template:2"]);
}

#[test]
fn scripts_of_machines_are_compared_if_their_names_match() {
    let script = |id: &str| {
        format!(
            "ID={id}\nsudo tee /etc/keepalived/keepalived.conf <<E\nvrrp_instance a {{\n interface $(nic)\n virtual_router_id $ID\n \
                 virtual_ipaddress {{\n  10.0.0.9\n }}\n}}\nE\n"
        )
    };
    let beside = |name: &str, id: &str| errors(&[("lb1.sh", &script("51")), (name, &script(id))]);
    assert_eq!(beside("lb2.sh", "52"), ["vrid-mismatch lb2.sh:5"]);
    let appended = Folder::new(&[("lb1.sh", &script("51")), ("lb2.sh", &script("52").replace("tee", "tee -a"))]);
    has(&appended.lint(&[]).out, "warning[vrid-mismatch]");
    assert!(beside("lb2.sh", "${ID:-52}").is_empty() && beside("other.sh", "52").is_empty());
}

#[test]
fn damaged_scripts_have_findings_only_in_written_files() {
    const PARTS: [&str; 12] = ["$", "${", "}", "$(", "\\", "\n", "\r\n", "é𝄞", "'", "<<E", "$X", "\u{feff}"];
    let mut seed = 7_usize;
    let mut next = |below: usize| {
        seed = (seed * 48_271) % 0x7fff_ffff;
        seed % below
    };
    let mut generated = 0;
    for _ in 0..scaled(300, 10) {
        let mut texts = [script("cat >FILE <<-E\nTEXTE\nenvsubst </in/lb.tpl >>FILE"), PROXY.to_owned()];
        for _ in 0..4 {
            let text = &mut texts[next(2)];
            let at = text.floor_char_boundary(next(text.len()));
            text.insert_str(at, PARTS[next(PARTS.len())]);
        }
        let [start, template] = texts;
        let world =
            Memory::default().file("p/compose.yaml", STARTED).file("p/start.sh", start).file("p/lb.tpl", template);
        let mut sources = SourceMap::new();
        for finding in lint_files(&world, &["p".into()], &mut sources).findings.findings {
            for label in &finding.diagnostic.labels {
                assert!(sources.source_of(label.span).unwrap().1.generated().is_none(), "{finding:?}");
            }
        }
        generated += sources.iter().filter(|(_, source)| source.generated().is_some()).count();
    }
    assert!(generated > scaled(150, 10), "{generated}");
}
