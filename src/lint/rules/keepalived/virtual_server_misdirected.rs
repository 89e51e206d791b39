use crate::lint::keepalived::{cause, effects};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::keepalived::{KeepalivedEffect, VirtualServerProblem};

/// A virtual server of keepalived that sends connections or checks to the wrong place.
pub const RULE: Rule = Rule {
    name: "virtual-server-misdirected",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/virtual-server-misdirected.md"),
    check: Check::Files(check),
};

const DEAD: &str = "the server still gets its share of the connections when it is dead";

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let KeepalivedEffect::VirtualServer(problem) = effect else { continue };
        let (message, other, note, help) = match problem {
            VirtualServerProblem::NoVip => (
                "no virtual server has the address of a VIP",
                "the VIP",
                "connections to the VIP are not forwarded to the real servers",
                "write the VIP after `virtual_server`, or remove the block",
            ),
            VirtualServerProblem::PortIgnored => (
                "this real server has another port than its virtual server",
                "does not change ports",
                "connections arrive at the port of the virtual server: only NAT translates ports",
                "use one port for both, or write `lb_kind NAT`",
            ),
            VirtualServerProblem::Unchecked => (
                "keepalived does not check this real server",
                "",
                DEAD,
                "add a checker such as `TCP_CHECK` to each real server",
            ),
            VirtualServerProblem::ChecksOther => {
                ("this checker connects to another real server", "its own server", DEAD, "remove `connect_ip`")
            }
            VirtualServerProblem::ChecksOtherPort => (
                "this checker connects to another port, unlike that of another real server",
                "its own server",
                "the result of the check does not tell whether this server works",
                "write the port of the service at both places",
            ),
        };
        sink.finding(message)
            .confidence(Confidence::Likely)
            .label(line.at, "here")
            .label(cause(line), other)
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
