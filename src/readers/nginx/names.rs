//! Names of directives that hardly ever are an argument of another one.

/// Whether a word at the start of a line is the name of a directive, so that the line before it has no `;`.
pub(super) fn is_directive(word: &str) -> bool {
    NAMES.binary_search(&word).is_ok()
}

/// In alphabetical order.
#[rustfmt::skip]
const NAMES: [&str; 57] = [
    "access_log", "add_header", "auth_basic", "charset", "client_max_body_size", "default_type", "error_log",
    "error_page", "events", "fastcgi_param", "fastcgi_pass", "gzip", "gzip_types", "http", "include", "ip_hash",
    "keepalive", "keepalive_timeout", "least_conn", "listen", "location", "log_format", "pid", "proxy_buffering",
    "proxy_connect_timeout", "proxy_http_version", "proxy_next_upstream", "proxy_pass", "proxy_read_timeout",
    "proxy_redirect", "proxy_send_timeout", "proxy_set_header", "proxy_timeout", "resolver", "return", "rewrite",
    "root", "sendfile", "server", "server_name", "ssl_certificate", "ssl_certificate_key", "ssl_ciphers",
    "ssl_prefer_server_ciphers", "ssl_protocols", "ssl_session_cache", "stream", "tcp_nodelay", "tcp_nopush",
    "try_files", "types", "upstream", "user", "worker_connections", "worker_processes", "worker_rlimit_nofile", "zone",
];

#[cfg(test)]
mod tests {
    #[test]
    fn names_are_sorted() {
        assert!(super::NAMES.is_sorted());
        assert!(super::is_directive("proxy_pass") && !super::is_directive("backup"));
    }
}
