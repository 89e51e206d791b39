//! Sends the file of one component to its tool, in a member or in a temporary server.

use super::folder::{Backup, Part};
use super::tool::Job;
use super::{amount, report, select, silence, tools};
use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::operate::{Cluster, Console, Failure};
use crate::remote::{Stream, quoted};
use crate::world::why;

/// Seconds for a tool to load its file. It prints nothing meanwhile.
const LOAD_SECONDS: u64 = 24 * 3600;

/// A file that has its checksum.
pub struct Source<'a> {
    backup: &'a Backup<'a>,
    /// Of the component in the backup.
    pub name: &'a str,
    /// The component of the cluster that gets the file.
    target: &'a str,
    pub part: &'a Part,
    digest: String,
}

/// The files of all components, or `only` of some. A single one can go `into` a component of another name.
pub fn sources<'a>(
    backup: &'a Backup<'a>,
    only: &[String],
    into: Option<&'a str>,
    console: &dyn Console,
) -> Result<Vec<Source<'a>>, Failure> {
    let chosen = select(&backup.manifest.components, only, "the backup")?;
    if into.is_some() && chosen.len() > 1 {
        let names: Vec<&str> = chosen.iter().map(|(name, _)| name.as_str()).collect();
        let refusal = Diagnostic::new("backup-misfit", "--into takes the data of only one component");
        return Err(refusal.help(format!("name one of {} with --only", names.join(", "))).into());
    }
    let check = |(name, part): (&'a String, &'a Part)| {
        let digest = backup.verify(&part.file, &|bytes| console.progress(Some(&share("checking", part, bytes))));
        console.progress(None);
        for gap in &part.gaps {
            console.say(&format!("warning: {} was incomplete when it was written: {gap}", part.file));
        }
        Ok(Source { backup, name, target: into.unwrap_or(name.as_str()), part, digest: digest? })
    };
    chosen.into_iter().map(check).collect()
}

/// A file, and a member that can load it.
pub struct Load<'a> {
    pub job: Job<'a>,
    pub source: Source<'a>,
}

/// Why a file was not loaded.
pub struct Unloaded {
    pub cause: String,
    /// Whether the tool is known to have changed nothing.
    pub is_untouched: bool,
}

impl<'a> Load<'a> {
    pub fn new(cluster: &'a Cluster<'_>, side: &'a Side, source: Source<'a>) -> Result<Self, Failure> {
        let Source { target: name, part, .. } = source;
        let misfit = |message: String, help: &'static str| {
            Failure::from(Diagnostic::new("backup-misfit", message).note("nothing was changed").help(help))
        };
        let found = tools(&side.checked.system).remove(name).filter(|(_, tool)| tool.program == part.program);
        let (component, tool) = found.ok_or_else(|| {
            let message = format!("the cluster has no component `{name}` that runs {}", part.program);
            misfit(message, "declare it and run `hacc apply`, choose another one with --into, or name the other components with --only")
        })?;
        let job = Job::new(cluster, side, component, tool)?;
        let (saved, running) = (part.release.as_deref(), job.release.as_deref());
        if tool.series(saved).zip(tool.series(running)).is_some_and(|(saved, running)| saved > running) {
            let [saved, running] = [saved, running].map(Option::unwrap_or_default);
            let message = format!("`{name}` runs {} {running}, which may not read a backup of {saved}", tool.program);
            return Err(misfit(message, "restore it into a cluster of that release series"));
        }
        Ok(Self { job, source })
    }

    /// Loads the file into the member.
    pub fn restore(&self, may_overwrite: bool, old_logins: bool, console: &dyn Console) -> Result<(), Unloaded> {
        let call =
            format!("restore {} {may_overwrite}{}", self.source.digest, if old_logins { " old-logins" } else { "" });
        self.send(&self.job.place.service, console, |stream| self.job.run(&call, stream))
    }

    /// Loads the file into a temporary server with the member's program and settings.
    pub fn trial(&self, console: &dyn Console) -> Result<(), String> {
        let Self { job, source } = self;
        console.say(&format!(
            "{}: trial of {} in a temporary server on {}",
            job.component, source.part.file, job.place.host
        ));
        let call = format!("trial {} {}", source.digest, quoted(job.ask("settings", console)?.trim()));
        self.send("the temporary server", console, |stream| job.run_apart(&call, stream)).map_err(|of| of.cause)
    }

    fn send(
        &self,
        server: &str,
        console: &dyn Console,
        run: impl FnOnce(Stream<'_>) -> Result<(), String>,
    ) -> Result<(), Unloaded> {
        let Source { backup, part, .. } = self.source;
        let untouched = |cause| Unloaded { cause, is_untouched: true };
        let file = backup
            .open(&part.file)
            .map_err(|error| untouched(format!("cannot read {}: {}", part.file, why(&error))))?;
        let watch = |bytes| {
            let loading = || format!("{server} is loading {}", part.file);
            report(console, &if bytes < part.bytes { share("sending", part, bytes) } else { loading() })
        };
        let (mut output, silence) = (Vec::new(), silence(console, LOAD_SECONDS));
        let result = watch(0).map_err(untouched).and_then(|()| {
            let stream = Stream { input: Some(file), output: &mut output, silence, watch: &watch };
            run(stream).map_err(|cause| Unloaded { cause, is_untouched: false })
        });
        console.progress(None);
        result?;
        for (word, text) in String::from_utf8_lossy(&output).lines().filter_map(|line| line.split_once(' ')) {
            if word == "refused" {
                return Err(untouched(self.job.redact(text)));
            }
            console.say(&format!("      {}", self.job.redact(text)));
        }
        Ok(())
    }
}

fn share(verb: &str, part: &Part, bytes: u64) -> String {
    format!("{verb} {}: {} of {}", part.file, amount(bytes), amount(part.bytes))
}
