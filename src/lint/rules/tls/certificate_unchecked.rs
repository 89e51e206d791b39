use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::values::x509::Trust;

/// hacc cannot check a certificate or its key.
pub const RULE: Rule = Rule {
    name: "certificate-unchecked",
    level: Level::Advice,
    category: Category::Checkout,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/certificate-unchecked.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut unchecked = |span, what: String, help: &'static str| {
        sink.finding(format!("{what} is unchecked"))
            .label(span, "hacc does not support its algorithm or encoding")
            .note("it may be right; if it is not, connections over TLS fail")
            .help(help)
            .emit();
    };
    let certificates = &context.system.certificates;
    for (name, file) in certificates.files.iter().filter(|(_, file)| file.unparsed == Some(0)) {
        unchecked(file.span, format!("the certificate `{name}`"), "run openssl x509 -noout -text -in FILE");
    }
    for chain in context.chains().iter().filter(|chain| chain.trust == Trust::Unchecked) {
        let what = format!("the chain from `{}` to `{}`", chain.file.value, chain.authority.value);
        unchecked(chain.file.span, what, "run openssl verify -CAfile AUTHORITY -untrusted FILE FILE");
    }
    for key in &certificates.unchecked_keys {
        let help = "compare the output of openssl pkey -pubout -in KEY and openssl x509 -noout -pubkey -in CERTIFICATE";
        unchecked(key.span, format!("the key `{}`", key.value), help);
    }
}
