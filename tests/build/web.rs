//! HTTPS, host names, redirects, pages for errors and statistics, at HAProxy and nginx.

use crate::common::site::Site;

const CERTIFICATE: &str = include_str!("../data/tls/shop.pem");
const KEY: &str = include_str!("../data/tls/shop.key");
const PAGE: &str = "<!doctype html>\r\n<title>Back soon</title>\n\n<p>\tin a few minutes";

/// Two web sites behind a component.
fn shop(component: &str) -> Site {
    let site = Site::of(&format!(
        "topology \"shop\"
host \"vm\" address=\"192.168.10.10\"
network \"front\" on=\"vm\" subnet=\"172.30.8.0/24\"
secret \"stats\" generate=24
application \"web\" image=\"shop/web:1.0\" {{
    attach \"front\"
    instance \"web1\" port=8080
    instance \"web2\" port=8080
}}
{component}
"
    ));
    site.write("shop.pem", CERTIFICATE);
    site.write("shop.key", KEY);
    site.write("down.html", PAGE);
    site
}

const TLS: &str = "certificate file=\"shop.pem\"; key file=\"shop.key\"";

fn haproxy(listens: &str) -> Site {
    shop(&format!(
        "haproxy \"lb\" version=\"3.2.26\" {{
    attach \"front\"
    node \"lb1\"
    error-page 502 503 file=\"down.html\"
{listens}
}}"
    ))
}

fn nginx(https: &str) -> Site {
    shop(&format!(
        "nginx \"edge\" version=\"1.30.4\" {{
    attach \"front\"
    error-page 502 file=\"down.html\"
{https}
}}"
    ))
}

fn names(word: &str, mode: &str) -> String {
    format!(
        "    {word} \"shop\" port=443 {mode} server-name=\"shop.example *.shop.example\" to=\"web\" {{
        tls {{ {TLS}; redirect \"http\" port=80 {{ publish port=80; }}; }}
        publish port=8443
    }}
    {word} \"blog\" port=443 {mode} server-name=\"192.168.10.10\" to=\"web\" {{ tls {{ {TLS}; }}; }}"
    )
}

#[test]
fn balancers_share_a_port_by_host_names() {
    let site = haproxy(&names("listen", "mode=\"http\""));
    let tree = site.build();
    insta::assert_snapshot!(tree["vm/lb1/haproxy.cfg"].text);
    insta::assert_snapshot!(tree["vm/lb1/error-503.http"].text);
    assert_eq!(tree["vm/lb1/tls-blog.pem"].text, format!("{CERTIFICATE}{KEY}"));
    assert_eq!((tree["vm/lb1/tls-blog.pem"].mode, tree["vm/lb1/error-502.http"].mode), (0o600, 0o644));
}

#[test]
fn nginx_shares_a_port_by_host_names() {
    let tree = nginx(&names("http", "")).build();
    insta::assert_snapshot!(tree["vm/edge/nginx.conf"].text);
    assert_eq!(tree["vm/edge/error-502.html"].text, PAGE.replace("\r\n", "\n") + "\n");
    assert_eq!((tree["vm/edge/tls-shop.pem"].mode, tree["vm/edge/error-502.html"].mode), (0o600, 0o644));
    assert!(tree["vm/docker-compose.yml"].text.contains("\"CHOWN\", \"DAC_READ_SEARCH\""));
}

#[test]
fn the_url_of_a_redirect_is_plain_http() {
    let site = nginx(&names("http", ""));
    site.edit("publish port=80;", "publish port=80 bind=\"0.0.0.0\";");
    let said = site.run(&["url", "edge/http"]);
    assert!(said.out.starts_with("http://"), "{said:?}");
}

#[test]
fn connections_are_told_apart_by_the_name_in_their_first_bytes() {
    let site = haproxy(
        "    listen \"a\" port=5671 to=\"web\" server-name=\"a.example\" { timeout client=\"1h\"; }
    listen \"b\" port=5671 to=\"web\" { timeout client=\"1h\"; }",
    );
    let cfg = &site.build()["vm/lb1/haproxy.cfg"].text;
    for line in [
        "\nfrontend port:5671\n    bind :5671\n    mode tcp\n",
        "    timeout client 1h\n",
        "    tcp-request content accept if { req.ssl_hello_type 1 }\n",
        "    acl is-a req.ssl_sni -i a.example\n    use_backend a if is-a\n    default_backend b\n",
        "\nbackend a\n    mode tcp\n    option srvtcpka\n",
    ] {
        assert!(cfg.contains(line), "{line}: {cfg}");
    }
    assert_eq!(cfg.matches("bind :5671").count(), 1, "{cfg}");
}

#[test]
fn mistakes_are_errors_with_a_place() {
    let pair = |one: &str, other: &str| {
        haproxy(&format!(
            "    listen \"a\" port=80 mode=\"http\" to=\"web\" server-name=\"a.example\" {one}
    listen \"b\" port=80 to=\"web\" server-name=\"b.example\" {other}"
        ))
    };
    let tls = format!("{{ tls {{ {TLS}; }}; }}");
    for (site, why) in [
        (pair("", ""), "but not `mode=`"),
        (nginx("    http \"a\" port=80 to=\"web\" server-name=\" \""), "`server-name=` is empty"),
        (pair("", &format!("mode=\"http\" {tls}")), "but not `tls`"),
        (pair("", "mode=\"http\" maxconn=5"), "but not `maxconn=`"),
        (haproxy("    listen \"a\" port=80 to=\"web\" server-name=\"https://a.example/\""), "is not a host name"),
        (haproxy("    listen \"a\" port=80 to=\"web\" server-name=\" \""), "is not a host name"),
        (
            haproxy("    listen \"a\" port=80 to=\"web\"\n    error-page 200 file=\"down.html\""),
            "no page for status 200",
        ),
        (haproxy("    listen \"a\" port=80 to=\"web\"\n    error-page 503 file=\"down.html\""), "has two pages"),
        (haproxy("    listen \"a\" port=80 to=\"web\"\n    stats port=8404 user=\"admin\""), "lacks `password=`"),
        (haproxy("    listen \"a\" port=80 to=\"web\"\n    error-page 504 file=\"up.html\""), "does not exist"),
    ] {
        site.refuses(why);
    }
    for (page, why) in [
        ("x".repeat(15_361), "more than the 15,360"),
        (include_str!("../data/tls/shop.key").to_owned(), "holds a private key"),
        ("\u{1b}[0m".to_owned(), "is not text"),
    ] {
        let site = haproxy("    listen \"a\" port=80 to=\"web\"");
        site.write("down.html", &page);
        let said = site.run(&["build", "topo.kdl"]);
        assert!(said.code == Some(2) && said.err.contains(why), "{}", said.err);
    }
}

/// A file of HAProxy's `errorfile` begins with headers, and hacc writes its own.
#[test]
fn a_page_can_be_a_whole_response() {
    for ends in ["\r\n", "\n"] {
        let site = haproxy("    listen \"a\" port=80 mode=\"http\" to=\"web\"");
        site.write("down.html", &["HTTP/1.0 503 Down", "Content-Type: text/html", "", "<p>Back soon"].join(ends));
        let page = &site.build()["vm/lb1/error-503.http"].text;
        assert!(
            page.contains("<p>Back soon") && !page.contains("503 Down") && page.matches("HTTP/1").count() == 1,
            "{page:?}"
        );
    }
}

#[test]
fn a_new_page_needs_a_reload_of_haproxy_and_nothing_of_nginx() {
    for (site, command) in [
        (haproxy("    listen \"a\" port=80 to=\"web\""), Some("docker exec shop-lb1 sh -c 'kill -HUP 1'")),
        (nginx("    http \"a\" port=80 to=\"web\""), None),
    ] {
        site.build();
        assert_eq!(site.run(&["build", "topo.kdl", "-o", "out", "--check"]).code, Some(0));
        site.write("down.html", "<p>tomorrow");
        assert_eq!(site.run(&["build", "topo.kdl", "-o", "out", "--check"]).code, Some(1));
        let said = site.run(&["diff", "out", "topo.kdl"]);
        assert!(said.out.contains("error-page down.html"), "{}{}", said.out, said.err);
        assert!(command.is_none_or(|command| said.out.contains(command)), "{}", said.out);
        assert!(!said.out.contains("restart") && !said.out.contains("docker compose up"), "{}", said.out);
    }
}
