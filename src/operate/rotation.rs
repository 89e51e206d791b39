//! A new password becomes three changes, so that no client in the topology is refused: to a second login, back, and its end.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use percent_encoding::percent_decode_str;

use super::build::Build;
use super::{Cluster, Console, Failure};
use crate::diff::impact::need_second_logins;
use crate::system::{SecretId, System};
use crate::values::SecretSource;

/// Begins the names of the variables from which the second passwords come. They exist only in this process.
const VARIABLE: &str = "HACC_SECOND_PASSWORD_";

/// A second login of the next change.
struct Stage {
    secret: String,
    password: String,
    /// While the clients move to it: the value that the secret keeps.
    present: Option<String>,
}

fn name(system: &System, secret: SecretId) -> &str {
    &system.secrets[secret].name.value
}

impl Cluster<'_> {
    /// Makes the topology with the second logins that the clients need next the target. Returns whether they need one.
    pub(super) fn aim_at_second_logins(&mut self, console: &dyn Console) -> Result<bool, Failure> {
        if self.journal.installed().is_none() || !self.target.system().second_logins.is_empty() {
            return Ok(false);
        }
        let stages = self.second_logins()?;
        // If the topology cannot have them, the plan announces the outage.
        let Some(staged) = self.with_second_logins(&stages) else { return Ok(false) };
        self.target = staged;
        let line = |stage: &Stage| match stage.present {
            Some(_) => format!(
                "`{}`: its clients move to a second login. Then the password changes and they return, and the second login ends",
                stage.secret
            ),
            None => {
                format!("`{}`: the password changes, and its clients return. Then the second login ends", stage.secret)
            }
        };
        let last = "Each is a change with its own plan and generation. This is the plan of the next one.".to_owned();
        let lines = Vec::from_iter(stages.iter().map(line).chain([last]));
        super::preview::section(console, "STAGES, instead of refused logins", lines, usize::MAX);
        Ok(true)
    }

    fn second_logins(&self) -> Result<Vec<Stage>, Failure> {
        let (base, mut stages) = (self.base(), Vec::new());
        let Some(inputs) = &self.target.inputs else { return Ok(stages) };
        let (system, wanted) = (base.system(), |name: &str| inputs.values.get(name).map(|value| value.text.clone()));
        let is_ours = |id: SecretId| matches!(&system.secrets[id].source, SecretSource::Env(name) if name.value.starts_with(VARIABLE));
        for login in system.second_logins.iter().filter(|login| login.moves_clients && is_ours(login.password)) {
            let secret = name(system, login.secret).to_owned();
            let password = self.value_in(base, name(system, login.password)).filter(|_| wanted(&secret).is_some());
            stages.extend(password.map(|password| Stage { secret, password, present: None }));
        }
        if self.printed(base) != self.printed(&self.target) {
            let (old, new) = self.compare(base)?;
            for secret in need_second_logins(&old, &new) {
                let Some((present, password)) = self.value_in(base, secret).zip(wanted(secret)) else { continue };
                if stages.iter().all(|stage| stage.secret != secret) {
                    stages.push(Stage { secret: secret.to_owned(), password, present: Some(present) });
                }
            }
        }
        Ok(stages)
    }

    /// The value that a secret has in the variables of a generation's clients. Its fingerprint confirms it.
    fn value_in(&self, build: &Build, secret: &str) -> Option<String> {
        let (key, print) = (self.reader.key.as_ref()?, self.printed(build).remove(secret)?);
        let files = build.files.0.iter().filter(|(path, _)| path.ends_with("/environment"));
        let texts = files.filter_map(|(_, file)| str::from_utf8(self.reader.objects.get(file)?).ok());
        let values = texts.flat_map(str::lines).filter_map(|line| Some(line.split_once('=')?.1.trim_matches('\'')));
        let mut candidates = values.flat_map(|value| {
            let in_url = value.split([':', '@', '=', '&']).map(|part| percent_decode_str(part).decode_utf8_lossy());
            in_url.chain([value.into()])
        });
        candidates.find(|text| key.of_value(secret, text) == print).map(Into::into)
    }

    fn with_second_logins(&mut self, stages: &[Stage]) -> Option<Build> {
        stages.first()?;
        let (_, source) = self.reader.sources.source_of(self.target.system().span)?;
        let (path, mut text) = (source.path().to_owned(), source.text().to_owned());
        let (mut variables, mut kept) = (BTreeMap::new(), BTreeMap::new());
        for Stage { secret, password, present } in stages {
            // The same in each stage, and short enough for a name.
            let id = crate::digest::hex(&crate::digest::of([secret.as_str()])[..4]);
            let _ = write!(text, "\nsecret \"second-{id}\" env=\"{VARIABLE}{id}\"\n");
            let _ = writeln!(text, "second-login {secret:?} password=\"second-{id}\" clients=#{}", present.is_some());
            variables.insert(format!("{VARIABLE}{id}"), password.clone());
            kept.extend(present.clone().map(|value| (secret.clone(), value)));
        }
        self.staged(&[(path, text)].into(), variables, &kept)
    }
}
