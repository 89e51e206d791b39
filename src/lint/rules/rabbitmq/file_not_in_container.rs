use crate::lint::brokers::effects;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::names_file;
use crate::system::Form;
use crate::system::line::rabbitmq::RabbitmqEffect;

/// A key or a certificate that only the host has. Seen with 3.10.8: the broker refuses its configuration and restarts
/// again and again.
pub const RULE: Rule = Rule {
    name: "file-not-in-container",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/file-not-in-container.md"),
    check: Check::Both(check),
};

/// What a broker's container holds: its folder, its volume, and what images of Debian and Alpine have of their own.
const INSIDE: [&str; 4] = ["/etc/hacc/", "/etc/ssl/certs/", "/usr/", "/var/lib/rabbitmq/"];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.form == Form::Files {
        return in_files(context, sink);
    }
    let settings = context.settings();
    for claim in system.settings.values().filter(|claim| names_file(&claim.key.value)) {
        let counts = settings.get(claim.cluster, &claim.key.value).is_some_and(|last| std::ptr::eq(last, claim));
        let path = claim.value.value.line();
        // A custom image can contain any file.
        let own_image = system.components[claim.cluster].release.image.is_written();
        // On a machine, the path is the machine's.
        let own_image =
            own_image || system.components[claim.cluster].units.iter().all(|unit| system.is_packaged(*unit));
        // A broker starts in `/`, so a relative path leads nowhere; `$(…)` cannot be judged.
        let open = path.is_empty() || path.starts_with('$') || INSIDE.iter().any(|inside| path.starts_with(inside));
        if !counts || own_image || open {
            continue;
        }
        let name = path.rsplit('/').next().filter(|name| !name.is_empty()).unwrap_or("server.pem");
        sink.finding(format!("the brokers' containers have no {path}"))
            .confidence(Confidence::Likely)
            .label(claim.value.span, "a file of the host")
            .note("no broker starts: RabbitMQ refuses its configuration (`file does not exist or cannot be read`)")
            .help(format!(
                "write tls {{ certificate file=\"…\"; key file=\"…\"; }} instead of these lines: `hacc build` copies \
                 the files; or write \"/etc/hacc/{name}\" and put {name} into each broker's folder of the output, \
                 mode 0600 is enough"
            ))
            .emit();
    }
}

fn in_files(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let RabbitmqEffect::FileMissing(path) = effect else { continue };
        sink.finding(format!("the container of `{}` has no {path}", context.system.units[line.unit].name.value))
            .confidence(Confidence::Likely)
            .label(line.at, "no mount or `COPY` provides it")
            .note(
                "RabbitMQ refuses its configuration (`file does not exist or cannot be read`), or every TLS \
                 connection fails",
            )
            .help_in_files("mount the file there, or write the path that it has in the container")
            .emit();
    }
}
