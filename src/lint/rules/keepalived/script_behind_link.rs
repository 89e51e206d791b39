use std::collections::BTreeSet;

use crate::lint::members::name_of;
use crate::lint::proxies::component;
use crate::lint::scripts::{commands, program};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::Form;

/// /bin and /sbin are symbolic links on current systems, and keepalived 2.3 or newer runs nothing that is behind a link
/// (seen with 2.3.3 and 2.3.4; 2.1.5 and 2.2.7 run it).
pub const RULE: Rule = Rule {
    name: "script-behind-link",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/script-behind-link.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = BTreeSet::new();
    // keepalived examines the path of what it runs as root (`check_script_secure` in `notify.c`).
    let as_root = context.system.vrrps.values().filter(|claim| claim.as_root.known() == Some(&true));
    for claim in as_root {
        // In Alpine, /bin is a folder. osixia/keepalived is made from it, and other images with an owner may be.
        let image = component(context.system, claim.unit).release.image.known();
        let is_unknown = |image: &str| context.system.form == Form::Files && image.contains('/');
        if image
            .is_some_and(|image| image.contains("alpine") || image.contains("osixia/keepalived") || is_unknown(image))
        {
            continue;
        }
        let is_known = context.system.form == Form::Topology;
        for (command, what) in commands(claim) {
            let behind = |path: &&str| ["/bin/", "/sbin/"].iter().any(|folder| path.starts_with(folder));
            let Some(program) = program(command).filter(behind) else { continue };
            if !seen.insert(command.span()) {
                continue;
            }
            let whole = command.known().map(|command| format!("/usr{}", command.trim_start()));
            let plain = whole.filter(|whole| !whole.contains(['"', '\\']));
            sink.finding(format!(
                "keepalived 2.3 or newer does not run the {what} of `{}`: `{program}` is behind a symbolic link",
                name_of(context.system, claim)
            ))
            .label(
                command.span(),
                format!(
                    "{0} is a link to /usr{0}",
                    &program[..program[1..].find('/').map_or(program.len(), |end| end + 1)]
                ),
            )
            .note(
                "keepalived turns the check off (\"Disabling track script due to insecure\"), and the VIP stays on a \
                 member whose HAProxy is dead",
            )
            .help(format!("write /usr{program}"))
            .help_in_files(format!("write /usr{program}"))
            .fix_in_files(
                plain
                    .clone()
                    .filter(|_| command.is_written())
                    .map(|whole| run(program, command.span(), &whole, is_known)),
            )
            .fix(plain.filter(|_| command.is_written()).map(|whole| run(program, command.span(), &whole, is_known)))
            .emit();
        }
    }
}

/// `is_known`: whether /bin is certainly a link on this system.
fn run(program: &str, at: Span, whole: &str, is_known: bool) -> Fix {
    Fix { title: format!("run /usr{program}"), safe: is_known, edits: vec![(at, format!("\"{whole}\""))] }
}
