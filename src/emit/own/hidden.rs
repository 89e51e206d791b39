//! Which variables are private, and what keeps the script of `hide-secrets` from giving them to a program.

use super::files::{UserFiles, recipe};
use crate::diagnostic::Diagnostic;
use crate::readers::dockerfile::{self, Keyword};
use crate::redact::{form_has_password, forms, is_password};
use crate::schema::clipped;
use crate::source::{SourceMap, Span, Spanned};
use crate::system::native::Format;
use crate::system::{ApplicationClaim, System};

const VISIBLE: &str = "or remove hide-secrets=, and write allow \"secret-in-inspect\" reason=\"…\"";

/// An error for each cause. The container would otherwise fail only when it starts.
pub(super) fn obstacles(system: &System, files: &UserFiles) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    for claim in system.applications.values() {
        let (Some(hides), variables) = (claim.own.hides_secrets, private_variables(claim)) else { continue };
        if variables.is_empty() {
            continue;
        }
        let mut refuse = |what: &str, at: Span, cause: &str, way: &str| {
            found.push(
                Diagnostic::new("cannot-be-hidden", format!("the secrets cannot be hidden with `{}`", clipped(what)))
                    .label(at, cause)
                    .label(hides, "needs root, and a shell that starts the program")
                    .note("the program would not start, or would not get its secrets")
                    .help(format!("{way}; {VISIBLE}")),
            );
        };
        for name in variables.iter().filter(|name| name.value.contains('-')) {
            refuse(&name.value, name.span, "a shell cannot set a variable with `-` in its name", "use `_`");
        }
        let mut has_user_of_image = false;
        for unit in &system.components[claim.application].units {
            let natives = system.natives.get(unit).into_iter().flatten();
            let keys: Vec<_> = natives
                .filter(|native| native.format == Format::Compose)
                .flat_map(|native| &native.content.entries)
                .collect();
            // The keys of a node follow those of its component, and replace them.
            let last = |key: &str| keys.iter().copied().rfind(|entry| entry.key == key);
            let user = last("user").filter(|entry| !matches!(entry.text(), "" | "null"));
            has_user_of_image |= user.is_none();
            for (entry, cause) in [
                (last("entrypoint"), "replaces the script that reads them"),
                (last("read_only").filter(|entry| is_true(entry.text())), "keeps the script from writing to /run"),
                (user.filter(|entry| !is_root(entry.text())), "cannot read the file with them"),
            ] {
                if let Some(entry) = entry {
                    refuse(&entry.key, entry.at, cause, "remove that key");
                }
            }
        }
        if let Some(built) = claim.own.recipe.as_ref().filter(|_| has_user_of_image)
            && let Some((_, text)) = recipe(&built.value, files).iter().find(|(name, _)| name == "Dockerfile")
            && let Some(user) = user(&String::from_utf8_lossy(text)).filter(|user| !is_root(user))
        {
            let way = format!("remove `USER`, and change to that user in start=, as in `exec runuser -u {user} -- …`");
            refuse(&format!("USER {user}"), built.span, "this user cannot read the file with them", &way);
        }
    }
    // The nodes of a component, and the task of its release, share these places.
    found.sort_by_key(|refusal| refusal.labels[0].span);
    found.dedup_by_key(|refusal| refusal.labels[0].span);
    found
}

/// The variables that go into the private file `environment`, and not into the Compose file.
pub(super) fn private_variables(claim: &ApplicationClaim) -> Vec<&Spanned<String>> {
    let own = &claim.own;
    let hides = own.hides_secrets.is_some();
    let written = claim.env.iter().chain(&own.url_secrets).filter(|(name, value)| {
        value.secret().is_some() || (hides && value.known().is_some_and(|text| is_password(&name.value, text)))
    });
    let told = own.told.iter().filter(|(name, told)| {
        let name = name.value.as_str();
        let is_live = own.live_variables().any(|live| live == name);
        is_live || (hides && forms(&told.value).any(|form| is_password(name, form) || form_has_password(name, form)))
    });
    let names = written.map(|(name, _)| name).chain(told.map(|(name, _)| name));
    names.filter(|name| !own.is_configured(&name.value)).collect()
}

/// Whether a container gets a private file of variables: `environment`, or that of `configure`.
pub(crate) fn has_private_variables(system: &System) -> bool {
    system.applications.values().any(|of| of.own.hooks.configure.is_some() || !private_variables(of).is_empty())
}

/// Compose also takes these words for `true`, in quotes too.
fn is_true(word: &str) -> bool {
    matches!(word.to_ascii_lowercase().as_str(), "true" | "y" | "yes" | "on")
}

fn is_root(user: &str) -> bool {
    matches!(user.split(':').next(), Some("0" | "root"))
}

/// The user that a Dockerfile names for its image. That of a base image is not known.
fn user(text: &str) -> Option<String> {
    let mut sources = SourceMap::new();
    let id = sources.add("Dockerfile", text.to_owned())?;
    let (file, _) = dockerfile::read(sources.get(id));
    let mut stages = std::iter::successors(file.stages.last(), |stage| file.stages.get(stage.base?));
    let word = stages.find_map(|stage| file.last(stage, Keyword::User))?.words().first()?;
    word.is_known.then(|| word.text.clone())
}
