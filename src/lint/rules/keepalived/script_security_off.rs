use rustc_hash::FxHashSet;

use crate::lint::keepalived::effects;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{Impact, KeepalivedEffect};

/// Scripts without `enable_script_security`: they run, but `keepalived -t` refuses the file.
pub const RULE: Rule = Rule {
    name: "script-security-off",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/script-security-off.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let lines = |is_on| effects(system).filter(move |(_, effect)| **effect == KeepalivedEffect::ScriptSecurity(is_on));
    let secure: FxHashSet<_> = lines(true).map(|(line, _)| line.unit).collect();
    let groups = context.groups().map(|group| group.members.iter().map(|id| system.vrrps[*id].unit));
    let beside: FxHashSet<_> =
        groups.filter(|units| units.clone().any(|unit| secure.contains(&unit))).flatten().collect();
    for (line, _) in lines(false) {
        let differs = beside.contains(&line.unit);
        sink.finding("keepalived runs scripts without `enable_script_security`")
            .impact(if differs { Impact::Harmful } else { Impact::Possible })
            .label(line.at, if differs { "another member has this setting" } else { "the first script" })
            .note("a user who can change a script can get the rights of root; `keepalived -t` refuses the file")
            .help_in_files("write `enable_script_security` and `script_user` in `global_defs`")
            .emit();
    }
}
