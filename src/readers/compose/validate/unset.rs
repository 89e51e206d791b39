//! Variables that nothing sets for Compose, although the files show which value was meant.

use rustc_hash::{FxHashMap, FxHashSet};

use super::{Project, Text, refusal};
use crate::readers::among;
use crate::readers::compose::{Outcome, Role};
use crate::suggest::closest_within;
use crate::system::ProblemClaim;

/// Unset variables that are compared with all of `.env`.
const MAX_COMPARED: usize = 50;

/// Variables that a login shell has.
const OF_SHELL: &str = "GID HOME HOSTNAME LANG PATH PWD TERM TZ UID USER";

const EFFECT: &str = "unless the shell sets the variable, Compose puts an empty text in its place, or stops at `:?`";

/// `expanded`: all values of the project that have variables.
pub(super) fn problems(project: &Project, expanded: &[Text]) -> Vec<ProblemClaim> {
    let all = expanded.iter().chain(project.variables.iter().filter_map(|pair| pair.value.as_ref()));
    let used: FxHashSet<&str> = all.flat_map(Text::variables).map(|used| used.name.as_str()).collect();
    let spare = || project.variables.iter().map(|pair| &pair.name).filter(|name| !used.contains(name.written()));
    let (mut found, mut seen) = (Vec::new(), FxHashSet::default());
    for (text, name) in expanded.iter().flat_map(unset).filter(|(_, name)| seen.insert(*name)).take(MAX_COMPARED) {
        let Some(meant) = closest_within(name, spare().map(Text::written), 1 + usize::from(name.len() > 12)) else {
            continue;
        };
        let Some(other) = spare().find(|other| other.written() == meant) else { continue };
        found.push(problem(text, name, (other, "set, and not used"), format!("did you mean `{meant}`?")));
    }
    // A `.env` that is not in the repository can repeat what an `env_file` has.
    let has_dotenv = project.files.iter().any(|file| file.role == Role::Variables && file.found);
    for image in project.services.iter().filter_map(|service| service.image.as_ref()) {
        let is_tag = |name: &str| {
            [format!(":${name}"), format!(":${{{name}}}")].iter().any(|end| image.written().ends_with(end.as_str()))
        };
        let Some((_, name)) = unset(image).find(|(_, name)| is_tag(name) && seen.remove(name)) else { continue };
        // An unused variable for a tag shows that the value is not meant to come from the shell.
        if let Some(other) = spare().find(|other| other.written().rsplit('_').next() == name.rsplit('_').next()) {
            found.push(problem(
                image,
                name,
                (other, "set, and not used"),
                "set it in `.env`: an image with an empty tag is invalid".to_owned(),
            ));
        }
    }
    for service in &project.services {
        let own = service.environment.iter().filter(|pair| has_dotenv || !pair.name.origin.is_env_file());
        let own = own.filter(|pair| pair.value.as_ref().is_some_and(|value| value.variables().is_empty()));
        let own: FxHashMap<&str, &Text> = own.map(|pair| (pair.name.written(), &pair.name)).collect();
        let test = service.healthcheck.as_ref().and_then(|check| check.test.as_ref());
        let words = service.entrypoint.iter().chain(&service.command).chain(test).flat_map(|command| &command.words);
        if let Some((text, name, set)) =
            words.flat_map(unset).find_map(|(text, name)| Some((text, name, *own.get(name)?)))
        {
            let help = format!("write `$${name}` if a shell in the container is to replace it, or set it in `.env`");
            found.push(problem(text, name, (set, "set only in the container"), help));
        }
    }
    found
}

fn unset(text: &Text) -> impl Iterator<Item = (&Text, &str)> {
    let unset = text.variables().iter().filter(|used| matches!(used.outcome, Outcome::Unset | Outcome::Required));
    unset.filter(|used| !among(OF_SHELL, &used.name)).map(move |used| (text, used.name.as_str()))
}

fn problem(text: &Text, name: &str, (other, label): (&Text, &str), help: String) -> ProblemClaim {
    let problem =
        refusal(format!("no file sets the variable `{name}` for Compose"), (text.span, "used here"), EFFECT, help);
    ProblemClaim { refused: false, text: problem.text.label(other.span, label), ..problem }
}
