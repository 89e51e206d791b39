use crate::lint::chains::Chain;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::values::x509::{Certificate, Purpose, Trust};

/// A program of the topology refuses the certificate of another one.
pub const RULE: Rule = Rule {
    name: "certificate-untrusted",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/certificate-untrusted.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for Chain { file, leaf, authority, purposes, effect, trust } in context.chains() {
        let (name, trusted) = (&file.value, &authority.value);
        let finding = match (trust, purposes.iter().find(|purpose| !leaf.allows(**purpose))) {
            (Trust::Untrusted, _) => sink
                .finding(format!("the certificate `{name}` is not signed by an authority of `{trusted}`"))
                .help("name the authority that signed it, and append all intermediate certificates to the certificate's file"),
            (_, Some(purpose)) => {
                let side = if *purpose == Purpose::Server { "server" } else { "client" };
                sink.finding(format!("the certificate `{name}` is not for {side} authentication"))
                    .help(format!("request a certificate whose extended key usage has {side}Auth"))
            }
            (Trust::NoRoot, _) => sink
                .finding(format!("`{trusted}` lacks the root certificate for `{name}`"))
                .level(Level::Warning)
                .help("append the root certificate to the authority's file"),
            (Trust::Unchecked | Trust::Trusted, None) => continue,
        };
        finding
            .label(file.span, format!("the certificate of `{}`", leaf.title()))
            .label(authority.span, "the other side verifies it with this file")
            .note(format!("{effect}: the TLS handshake fails"))
            .emit();
    }
    for (name, file) in &context.system.certificates.files {
        let Some(leaf) = file.leaf().filter(|_| file.is_shown && file.unparsed.is_none()) else { continue };
        let signed = |issuer: &Certificate| issuer.subject == leaf.issuer && leaf.is_signed_by(issuer) != Some(false);
        if file.all.len() > 1 && !file.all.iter().any(signed) {
            sink.finding(format!("the first certificate of `{name}` is not signed by any that follows it"))
                .level(Level::Warning)
                .label(file.span, "has the chain of another certificate")
                .note("clients that know only the root certificate refuse the connection")
                .help("write the certificate first, and then the intermediate certificates that came with it")
                .emit();
        }
    }
}
