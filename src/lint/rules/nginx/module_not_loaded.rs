use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::NginxBuild;

/// The packages of Debian, Ubuntu and Alpine have the module for `stream` in a file of its own, which the configuration has to load.
pub const RULE: Rule = Rule {
    name: "module-not-loaded",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/module-not-loaded.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.nginxes.values().filter(|claim| !claim.loads_modules) {
        let (Some(stream), Some(build)) = (claim.stream, claim.build) else { continue };
        let (package, path) = match build.value {
            NginxBuild::Debian => ("libnginx-mod-stream", "/etc/nginx/modules-enabled/*.conf"),
            NginxBuild::Alpine => ("nginx-mod-stream", "/etc/nginx/modules/*.conf"),
            NginxBuild::Official | NginxBuild::OfficialAlpine => continue,
        };
        sink.finding("nginx does not load the module for `stream`")
            .label(stream, "needs the module")
            .label(build.span, "this package has it in a file of its own")
            .note("nginx refuses its configuration (unknown directive \"stream\") and does not start")
            .help_in_files(format!("install `{package}`, and write `include {path};` in the first line"))
            .emit();
    }
}
