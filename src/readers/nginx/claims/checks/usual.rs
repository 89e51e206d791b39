//! Paths and users that nearly are those of the packages. hacc does not see the machine, so these are no errors.

use camino::Utf8Path;

use super::{Checks, Found};
use crate::readers::among;
use crate::readers::problems::error;
use crate::suggest::is_one_step;

const USERS: &str = "nginx nobody www-data";
const FOLDERS: &str = "/dev /run /tmp /var/cache/nginx /var/log /var/log/nginx /var/run /var/tmp";
const INCLUDES: &str = "/etc/nginx/conf.d/*.conf /etc/nginx/fastcgi_params /etc/nginx/mime.types \
    /etc/nginx/modules-enabled/*.conf /etc/nginx/proxy_params /etc/nginx/sites-enabled/* /etc/nginx/uwsgi_params";

impl Checks<'_, '_> {
    pub(super) fn misspelt_defaults(&self, found: &mut Found) {
        for (_, line) in self.outline.lines() {
            let Some(word) = line.arg(0).filter(|word| !word.is_dynamic()) else { continue };
            let text = word.content();
            let (value, usual) = match line.name() {
                "user" if !self.setup.is_container() => (text.into(), USERS),
                "include" if self.config.included(text).is_empty() => (self.config.path(text), INCLUDES),
                "access_log" | "error_log" | "pid" if among(FOLDERS, text.trim_end_matches('/')) => {
                    let problem = error(format!("`{}` needs a file", line.name())).label(word.span(), "a folder");
                    found.refuse_if(false, problem.help("add the name of a file"));
                    continue;
                }
                "access_log" | "error_log" | "pid" | "proxy_cache_path" if text.starts_with('/') => {
                    (Utf8Path::new(text).parent().map_or_default(Utf8Path::to_owned), FOLDERS)
                }
                _ => continue,
            };
            // nginx creates the last folder of a cache.
            if among(usual, value.as_str()) || value == "/var/cache" || self.setup.may_provide(&value) {
                continue;
            }
            let Some(meant) = usual.split(' ').find(|usual| is_slip(value.as_str(), usual)) else { continue };
            let problem = error(format!("`{value}` probably does not exist"))
                .label(word.span(), "nearly the usual name")
                .help(format!("did you mean `{meant}`?"));
            if text.contains('*') {
                found.ignore(problem.note("nginx starts without these files: a pattern may match nothing"));
            } else {
                found.refuse_if(false, problem);
            }
        }
    }
}

/// Whether a name differs from the usual one by one letter, or lacks one folder. A number marks a second instance.
fn is_slip(name: &str, usual: &str) -> bool {
    let parts: Vec<&str> = usual.split('/').collect();
    let lacks_folder =
        parts.len() > 3 && (1..parts.len() - 1).any(|n| [&parts[..n], &parts[n + 1..]].concat().join("/") == name);
    let has_same_pattern = name.find('*').map(|at| &name[at..]) == usual.find('*').map(|at| &usual[at..]);
    !name.contains(|c: char| c.is_ascii_digit()) && has_same_pattern && (lacks_folder || is_one_step(name, usual))
}
