use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::InitClaim;

/// The start script has to write two files before an instance starts. So the paths must be those of two different
/// files, outside of the folder where hacc's own files are mounted read-only.
pub const RULE: Rule = Rule {
    name: "init-path-unusable",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/init-path-unusable.md"),
    check: Check::Claims(check),
};

/// Where hacc's own files of an instance are mounted, read-only.
const OWN: &str = "/etc/hacc";

fn check(context: &Context<'_>, sink: &mut Sink) {
    for init in context.system.applications.values().filter_map(|claim| claim.init.as_ref()) {
        for (property, path) in [("env", &init.env), ("script", &init.script)] {
            // `env-path-relative` reports a path that is not absolute.
            let known = path.known().filter(|text| path.is_written() && text.starts_with('/'));
            let Some(label) = known.and_then(|path| unusable(path)) else { continue };
            sink.finding(format!("no file can be written at the path of {property}="))
                .label(path.span(), label)
                .note("the start script fails before the application starts, and again at every restart")
                .help("write the path of a file as the container sees it, such as \"/var/www/.env\"")
                .emit();
        }
        same(init, sink);
    }
}

fn unusable(path: &str) -> Option<&'static str> {
    let parts = parts(path);
    if path.ends_with('/') || path.ends_with("/.") || path.ends_with("/..") {
        Some("a folder, not a file")
    } else if parts.contains(&"..") {
        Some("contains `..`")
    } else if format!("/{}/", parts.join("/")).starts_with(&format!("{OWN}/")) {
        Some("hacc's own files are mounted at /etc/hacc, read-only")
    } else {
        None
    }
}

/// The file of variables, and `init.sh` in the same place.
fn same(init: &InitClaim, sink: &mut Sink) {
    let (Some(env), Some(script)) = (init.env.known(), init.script.known()) else { return };
    if parts(env) != parts(script) {
        return;
    }
    let written = init.script.is_written();
    let help = if written {
        "give the script another path, or leave script= out"
    } else {
        "give the file of variables another name, or write script="
    };
    let finding = sink
        .finding("the file of variables and init.sh have the same path")
        .label(init.env.span(), "the file of variables");
    let finding = if written { finding.label(init.script.span(), "the path of init.sh") } else { finding };
    finding
        .note(
            "init.sh overwrites itself with the variables: the application reads a shell script, or runs its variables",
        )
        .help(help)
        .emit();
}

/// The parts of a path, without `.` and doubled slashes.
fn parts(path: &str) -> Vec<&str> {
    path.split('/').filter(|part| !matches!(*part, "" | ".")).collect()
}
