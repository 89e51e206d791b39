use crate::lint::rules::docker::effects::{Line, lines};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::docker::DockerEffect;

/// hacc gives start= to `/bin/sh -c`: in Debian's and Alpine's images this is dash or busybox, which do not support
/// bash syntax (`ShellCheck` SC3000 and above).
pub const RULE: Rule = Rule {
    name: "start-needs-bash",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/start-needs-bash.md"),
    check: Check::Both(check),
};

/// Syntax that only bash and similar shells support, and its name. Spaces separate words.
const OF_BASH: [(&str, &str); 7] = [
    ("[[ ", "[[ … ]]"),
    ("<<<", "<<<"),
    ("<(", "<( … )"),
    ("$'", "$'…'"),
    ("&>", "&>"),
    ("source ", "source"),
    ("function ", "function"),
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    for Line { name, effect, at, .. } in lines(context) {
        let DockerEffect::NeedsBash(what) = effect else { continue };
        sink.finding(format!("a start script of `{name}` needs bash"))
            .label(at, format!("sh does not support `{what}`"))
            .confidence(Confidence::Likely)
            .note("this command fails with \"not found\": /bin/sh runs the script, and is dash in this image")
            .help_in_files("begin the script with `#!/bin/bash`, and do not start it with `sh`")
            .emit();
    }
    for claim in context.system.applications.values() {
        let Some(start) = claim.start.known() else { continue };
        let application = &context.system.components[claim.application];
        // A command that calls bash needs an image with bash.
        if start.split([' ', '/', ';', '&']).any(|word| word == "bash") {
            continue;
        }
        let found = OF_BASH.into_iter().find(|(text, _)| {
            start.match_indices(text).any(|(at, _)| {
                let word = text.starts_with(|c: char| c.is_ascii_alphabetic());
                let before = start[..at].trim_end();
                !word || before.is_empty() || before.ends_with([';', '&', '|', '{', '('])
            })
        });
        let Some((_, what)) = found else { continue };
        sink.finding(format!("the start command of `{}` needs bash", application.name.value))
            .label(claim.start.span(), format!("sh does not support `{what}`"))
            .confidence(Confidence::Likely)
            .note(
                "the container restarts again and again with a syntax error or \"not found\": /bin/sh runs the \
                 command, and is dash or busybox in most images",
            )
            .help("write it for sh ([ … ] for [[ … ]], `.` for source), or write bash -c '…' if the image has bash")
            .help_in_files(
                "write it for sh ([ … ] for [[ … ]], `.` for source), or start it with bash if the image has it",
            )
            .emit();
    }
}
