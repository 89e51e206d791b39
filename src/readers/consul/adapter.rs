//! How hacc recognises Consul and its files.

use super::{claims, keys, statements};
use crate::readers::folder::{FileType, Kind, LINES, Sample, Syntax, Tree, Verdict, wrap};
use crate::readers::{Adapter, among, hcl};
use crate::system::Program;

pub(in crate::readers) static ADAPTER: Adapter = Adapter {
    name: "consul",
    files: &[CONFIG, SOURCE],
    detect,
    // `RegisterServiceListener.php`, `consul.js`
    source_words: "consul discovery regist",
    include_folders: "consul.d",
    guess_from_files: false,
    port_name: claims::port_name,
    unsupported: |folder, member| {
        (!claims::is_server(folder, member))
            .then_some("a topology has only the servers of Consul: keep this client as it is")
    },
    start_commands: "consul",
    claims: |_, _| Box::new(claims::Pass::default()),
    statements: |_| Box::new(statements::Pass),
    ..Adapter::DEFAULT
};

/// In HCL or JSON.
pub(super) const CONFIG: Kind = &FileType {
    comments: &["#", "//"],
    // Several files are for servers, clients and services.
    counts_machines: false,
    ..FileType::new("consul", "configuration of Consul", Some(Program::Consul), |text| {
        wrap(hcl::read(text), Tree::Json)
    })
};

/// The source of a program that registers instances.
const SOURCE: Kind =
    &FileType::new("source", "source of a program", None, |text| (Tree::custom(keys::read(text)), Vec::new()));

fn detect(file: &Sample<'_>) -> Option<Verdict> {
    let config = Verdict::Is(CONFIG, "has settings of Consul");
    match file.syntax {
        Syntax::Json => is_json_config(file).then_some(config),
        Syntax::Hcl => is_hcl_config(file).then_some(config),
        Syntax::Source => {
            keys::has_instances(file.text).then_some(Verdict::Is(SOURCE, "registers instances in Consul"))
        }
        _ => None,
    }
}

fn is_json_config(file: &Sample<'_>) -> bool {
    const OWN: &str = "advertise_addr bind_addr bootstrap_expect client_addr data_dir datacenter disable_update_check \
        enable_script_checks leave_on_terminate node_name raft_multiplier rejoin_after_leave retry_join start_join";
    let own = file.count_keys(OWN);
    own >= 2
        || (file.count_keys("datacenter server") == 2 && file.count_keys("acl connect encrypt ui_config") > 0)
        || (file.path_has("consul") && own + file.count_keys("check checks encrypt service services") > 0)
}

fn is_hcl_config(file: &Sample<'_>) -> bool {
    const OWN: &str = "acl bind_addr bootstrap_expect client_addr connect data_dir datacenter encrypt node_name \
        ports retry_join server service services ui_config";
    let top = || file.text.lines().take(LINES).filter(|line| line.starts_with(|c: char| c.is_ascii_lowercase()));
    let key =
        |line: &str| line.split(|c: char| c.is_whitespace() || "={".contains(c)).next().unwrap_or_default().to_owned();
    let found = top().filter(|line| among(OWN, key(line).as_str())).count();
    // Nomad has blocks where Consul has switches.
    let nomad =
        top().any(|line| matches!(key(line).as_str(), "server" | "client" | "job" | "plugin") && line.contains('{'));
    !nomad && found >= if file.path_has("consul") { 1 } else { 2 }
}
