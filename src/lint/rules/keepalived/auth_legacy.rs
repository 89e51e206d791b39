use crate::lint::members::{by_place, names};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Form, SegmentKind};
use crate::values::AuthType;

/// VRRP authentication, which was removed in 2004 (RFC 3768): the authentication header, and a password that other
/// machines can read.
pub const RULE: Rule = Rule {
    name: "auth-legacy",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/auth-legacy.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let found = by_place(context, |claim| {
        let secret = claim.auth.stated()?;
        if claim.version.known() != Some(&2) {
            return None;
        }
        let header = claim.auth_type.known() == Some(&AuthType::Ah);
        let lan = system.segments[claim.segment].kind == SegmentKind::Lan;
        (header || lan).then(|| (if header { claim.auth_type.span() } else { secret.span() }, header))
    });
    for (span, header, who) in found {
        let draft = if header {
            sink.finding(format!("the authentication of {} is AH, which was removed from VRRP in 2004", names(&who)))
                .confidence(if system.form == Form::Files { Confidence::Possible } else { Confidence::Certain })
                .label(span, "AH here")
                .note(
                    "AH is unreliable with unicast, makes keepalived ignore the state MASTER, and is no longer supported \
                     by other VRRP programs",
                )
                .fix(Some(Fix {
                    title: "send the secret as PASS".to_owned(),
                    safe: false,
                    edits: vec![(span, "\"PASS\"".to_owned())],
                }))
                .help_in_files(
                    "write `auth_type PASS` for every member; if the network has untrusted hosts, let a firewall \
                     accept IP protocol 112 only from the members",
                )
                .help(
                    "leave auth-type= out; if the network has untrusted hosts, let a firewall accept IP protocol 112 \
                     only from the members",
                )
        } else {
            sink.finding(format!("every machine on the LAN can read the VRRP password of {}", names(&who)))
                .confidence(Confidence::Possible)
                .label(span, "sent in plain text in every advert")
                .note(
                    "anyone who reads it can send adverts with priority 255 and take the VIP; it only separates VIPs \
                     that have the same VRID by accident",
                )
                .help("let a firewall accept IP protocol 112 only from the members; the password does no harm")
                .help_in_files("let a firewall accept IP protocol 112 only from the members; the password does no harm")
        };
        draft.emit();
    }
}
