//! Compares a container with its service, setting by setting. Values that can hold secrets are never named.
//!
//! Compose's label `config-hash` cannot decide this: it misses `docker update`, and differs from `config --hash` for
//! services with `env_file` or `depends_on`.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::drift::Repair;

/// The JSON of `docker compose config` and of `docker inspect`.
pub(super) struct Comparison<'a> {
    pub project: &'a Value,
    pub service: &'a Value,
    pub container: &'a Value,
    /// Null if Docker no longer has it.
    pub image: &'a Value,
}

fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn fields(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

fn words(value: &Value) -> Vec<String> {
    items(value).map(text).filter(|word| !word.is_empty()).collect()
}

/// Releases of Compose print numbers with or without quotes.
fn number(value: &Value) -> f64 {
    text(value).parse().unwrap_or_default()
}

const fn or<'v>(value: &'v Value, default: &'v Value) -> &'v Value {
    if matches!(value, Value::Null) { default } else { value }
}

/// The keys whose values differ.
fn differing(wanted: &BTreeMap<String, String>, real: &BTreeMap<String, String>) -> BTreeSet<String> {
    wanted.keys().chain(real.keys()).filter(|key| wanted.get(*key) != real.get(*key)).cloned().collect()
}

impl Comparison<'_> {
    /// Each difference in words, with its repair.
    pub fn differences(&self) -> Vec<(Repair, String)> {
        let mut found = Vec::new();
        let (wanted, real) = (text(&self.service["image"]), text(&self.container["Config"]["Image"]));
        if !wanted.is_empty() && wanted != real {
            found.push((Repair::Replace, format!("image {real} instead of {wanted}")));
        }
        found.extend(self.mounts());
        let variables = self.variables().into_iter().map(|name| format!("variable {name}"));
        let settings = self.process().into_iter().chain(self.limits()).chain(self.network());
        let settings = settings.filter(|(_, is_equal)| !is_equal).map(|(name, _)| name.to_owned());
        found.extend(settings.chain(variables).map(|what| (Repair::Restart, what)));
        found
    }

    /// Whether the name of its image belongs to another image by now.
    pub fn has_old_image(&self) -> bool {
        let name = text(&self.container["Config"]["Image"]);
        let is_named = |tag: &String| name.ends_with(tag) || format!("{name}:latest").ends_with(tag);
        !self.image.is_null() && !name.contains('@') && !words(&self.image["RepoTags"]).iter().any(is_named)
    }

    /// The settings for which the image has defaults. Without the image, the container stands in for it.
    fn defaults(&self) -> &Value {
        &or(self.image, self.container)["Config"]
    }

    fn variables(&self) -> BTreeSet<String> {
        let of = |config: &Value| -> BTreeMap<_, _> {
            let pairs = items(&config["Env"]).filter_map(|pair| pair.as_str()?.split_once('='));
            pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
        };
        let (declared, mut wanted) = (&self.service["environment"], of(self.defaults()));
        wanted.extend(fields(declared).map(|(name, value)| (name.clone(), text(value))));
        let mut names = differing(&wanted, &of(&self.container["Config"]));
        // Docker's client adds its proxies, and a variable without a value comes from the operator's shell.
        names.retain(|name| match declared.get(name) {
            Some(value) => !value.is_null(),
            None => self.service["env_file"].is_null() && !name.to_lowercase().ends_with("_proxy"),
        });
        names
    }

    fn process(&self) -> Vec<(&'static str, bool)> {
        let (service, defaults) = (self.service, self.defaults());
        let (real, host) = (&self.container["Config"], &self.container["HostConfig"]);
        let inherits = words(&service["entrypoint"]).is_empty() && words(&service["command"]).is_empty();
        let command = if inherits { &defaults["Cmd"] } else { &service["command"] };
        let check = or(&service["healthcheck"]["test"], &defaults["Healthcheck"]["Test"]);
        let capabilities = |list: &Value| -> BTreeSet<_> {
            words(list).iter().map(|name| name.to_uppercase().replace("CAP_", "")).collect()
        };
        let map = |of: &Value| -> BTreeMap<_, _> { fields(of).map(|(key, of)| (key.clone(), text(of))).collect() };
        let has_flag = |key: &str, name: &str| (service[key] == true) == (host[name] == true);
        vec![
            ("entrypoint", words(or(&service["entrypoint"], &defaults["Entrypoint"])) == words(&real["Entrypoint"])),
            ("command", words(command) == words(&real["Cmd"])),
            ("user", text(or(&service["user"], &defaults["User"])) == text(&real["User"])),
            ("host name", *or(&service["hostname"], &real["Hostname"]) == real["Hostname"]),
            (
                "health check",
                service["healthcheck"]["disable"] == true || words(check) == words(&real["Healthcheck"]["Test"]),
            ),
            ("added capabilities", capabilities(&service["cap_add"]) == capabilities(&host["CapAdd"])),
            ("dropped capabilities", capabilities(&service["cap_drop"]) == capabilities(&host["CapDrop"])),
            ("privileged mode", has_flag("privileged", "Privileged")),
            ("read-only mode", has_flag("read_only", "ReadonlyRootfs")),
            ("sysctls", map(&service["sysctls"]) == map(&host["Sysctls"])),
        ]
    }

    fn limits(&self) -> Vec<(&'static str, bool)> {
        let (service, host) = (self.service, &self.container["HostConfig"]);
        let limits = &service["deploy"]["resources"]["limits"];
        let is_same = |wanted: &Value, real: &Value| (number(wanted) - number(real)).abs() < 1.0;
        // This is how Docker discards a limit that the kernel does not support.
        let is_discarded = host["Memory"] == 0 && host["MemorySwap"] == -1;
        let cpus = number(&host["NanoCpus"]) / 1e9;
        let has_ulimit = |(name, limit): (&String, &Value)| {
            items(&host["Ulimits"]).any(|of| of["Name"] == **name && is_same(or(&limit["soft"], limit), &of["Soft"]))
        };
        let policy = |name: &Value| text(name).split(':').next().filter(|of| *of != "no").unwrap_or("").to_owned();
        let has_policy = policy(&service["restart"]) == policy(&host["RestartPolicy"]["Name"]);
        let has_log_option = |(key, value): (&String, &Value)| text(value) == text(&host["LogConfig"]["Config"][key]);
        vec![
            ("memory limit", is_discarded || is_same(or(&limits["memory"], &service["mem_limit"]), &host["Memory"])),
            ("CPU limit", (number(or(&limits["cpus"], &service["cpus"])) - cpus).abs() < 0.001),
            ("size of /dev/shm", is_same(or(&service["shm_size"], &host["ShmSize"]), &host["ShmSize"])),
            ("ulimits", fields(&service["ulimits"]).all(has_ulimit)),
            ("restart policy", has_policy || !service["deploy"]["restart_policy"].is_null()),
            ("log options", fields(&service["logging"]["options"]).all(has_log_option)),
        ]
    }

    fn network(&self) -> Vec<(&'static str, bool)> {
        let (service, host) = (self.service, &self.container["HostConfig"]);
        if let Some(mode) = service["network_mode"].as_str() {
            // Docker knows the network of another service by the id of its container.
            return vec![("networks", mode.contains(':') || host["NetworkMode"] == mode)];
        }
        let wanted = fields(&service["networks"]);
        let wanted = wanted.map(|(key, of)| (text(&self.project["networks"][key]["name"]), text(&of["ipv4_address"])));
        let real = fields(&self.container["NetworkSettings"]["Networks"]);
        let real = real.map(|(name, of)| (name.clone(), text(&of["IPAMConfig"]["IPv4Address"])));
        let bind = |ip: &Value| if ip == "0.0.0.0" { String::new() } else { text(ip) };
        let ports = items(&service["ports"]).map(|of| {
            let target = format!("{}/{}", text(&of["target"]), of["protocol"].as_str().unwrap_or("tcp"));
            (target, bind(&of["host_ip"]), text(&of["published"]))
        });
        let bound = fields(&host["PortBindings"]).flat_map(|(target, all)| {
            items(all).map(move |of| (target.clone(), bind(&of["HostIp"]), text(&of["HostPort"])))
        });
        vec![
            ("networks", differing(&wanted.collect(), &real.collect()).is_empty()),
            ("published ports", ports.collect::<BTreeSet<_>>() == bound.collect()),
        ]
    }

    fn mounts(&self) -> Vec<(Repair, String)> {
        let path = |of: &Value| camino::Utf8Path::new(&text(of)).components().collect::<camino::Utf8PathBuf>();
        let declared: BTreeMap<_, _> = items(&self.service["volumes"]).map(|of| (path(&of["target"]), of)).collect();
        let real: BTreeMap<_, _> = items(&self.container["Mounts"]).map(|of| (path(&of["Destination"]), of)).collect();
        let has_more = ["volumes_from", "secrets", "configs"].iter().any(|key| !self.service[key].is_null());
        let mut found = Vec::new();
        for at in declared.keys().chain(real.keys()).collect::<BTreeSet<_>>() {
            let [wanted, mount] = [&declared, &real].map(|all| all.get(at).copied().unwrap_or(&Value::Null));
            let is_of_image = || fields(&self.defaults()["Volumes"]).any(|(of, _)| camino::Utf8Path::new(of) == at);
            let has_mode = (wanted["read_only"] == true) != (mount["RW"] == true);
            let is_equal = match (wanted["type"].as_str(), wanted["source"].as_str()) {
                (Some("bind"), _) => has_mode && path(&wanted["source"]) == path(&mount["Source"]),
                (Some("volume"), Some(key)) => has_mode && self.project["volumes"][key]["name"] == mount["Name"],
                (Some(_), _) => true,
                (None, _) => has_more || mount["Type"] == "tmpfs" || mount["Type"] == "volume" && is_of_image(),
            };
            if !is_equal {
                let may_have_data = mount["RW"] == true || mount.is_null() && wanted["read_only"] != true;
                let source = or(&mount["Name"], &mount["Source"]).as_str().unwrap_or("nothing");
                found.push((
                    if may_have_data { Repair::Replace } else { Repair::Restart },
                    format!("{source} mounted at {at}"),
                ));
            }
        }
        found
    }
}
