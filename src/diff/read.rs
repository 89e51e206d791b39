//! Reads the two sides of a comparison, from any source.

mod withheld;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashMap;

use crate::check::{Checked, check};
use crate::diagnostic::Diagnostic;
use crate::emit::templates::{Ability, Templates};
use crate::emit::{Artifact, COMPOSE, Emitted, Input, Tree, UserFiles, emitted, hashes, manifests, masks};
use crate::inputs::{BuildInputs, FOR_ANSIBLE, FOR_KUBERNETES, SecretOptions, Target};
use crate::redact::{ANOTHER, KnownValues, NOT_SHOWN, by_name, in_texts, instead_of_names, repeated};
use crate::secrets::{FingerprintKey, Need};
use crate::source::SourceMap;
use crate::store::{LockFile, ManualEdit, OutputDir, SecretsFile};
use crate::system::{Secret, System};
use crate::threads;
use crate::values::{Part, SecretSource, Version};
use crate::world::{World, why};

use super::hidden::hide_clear;
use super::machines::follow;
use super::{ByHand, Secrecy, Side};

/// A side that was read, before its files are created: only both sides together show which secrets changed.
#[derive(Clone)]
pub struct UnrenderedSide {
    name: String,
    /// Secrets that are known to have changed, whatever their fingerprints.
    made: BTreeSet<String>,
    pub(crate) checked: Arc<Checked>,
    origin: Origin,
    /// What its files are for; a topology has files for both targets.
    target: Option<Target>,
}

/// Where a side comes from.
#[derive(Clone)]
enum Origin {
    /// A topology with the files beside it.
    Topology(Arc<BuildInputs>),
    /// An output folder.
    Folder(Arc<OutputDir>),
}

impl UnrenderedSide {
    /// The topology at `path`; `world` may be a past revision.
    ///
    /// # Errors
    /// As for a build, except for unavailable secrets.
    pub fn topology(world: &dyn World, path: &Utf8Path, sources: &mut SourceMap) -> Result<Self, Vec<Diagnostic>> {
        let lock = LockFile::read(world, sources, path)?;
        let checked = check(world, path, &lock.lock, sources)?;
        let options = SecretOptions { need: Need::AtHand, new_secrets: false };
        let inputs = BuildInputs::of(world, path, &checked, lock, options, sources)?;
        Ok(Self::from_inputs(world.name(path).into_string(), Arc::new(checked), Arc::new(inputs)))
    }

    /// A topology that was read before. Secrets that were generated again for it count as changed, and so do stored
    /// ones with another length than the declared one, which have no fingerprint.
    #[must_use]
    pub fn from_inputs(name: String, checked: Arc<Checked>, inputs: Arc<BuildInputs>) -> Self {
        let known: BTreeSet<&str> = inputs.values.known().map(|(name, _)| name).collect();
        let stored: BTreeSet<&str> = inputs.kept.secrets.values().map(|(name, _)| name).collect();
        let generated = checked.system.secrets.values().filter(|of| matches!(of.source, SecretSource::Generate(_)));
        let unfit = generated.map(|of| &*of.name.value).filter(|name| stored.contains(name) && !known.contains(name));
        let made = inputs.kept.made().chain(unfit).map(str::to_owned).collect();
        Self { name, made, checked, origin: Origin::Topology(inputs), target: None }
    }

    /// Names the volumes of a topology as a build does whose output folder has the `old` side.
    pub fn inherit_volumes(&mut self, old: &Self) {
        if matches!(self.origin, Origin::Topology(_)) && !self.system().volume_names.guessed.is_empty() {
            Arc::make_mut(&mut self.checked).inherit_volumes(old.system());
        }
    }

    fn system(&self) -> &System {
        &self.checked.system
    }

    /// The topology from which the output folder `out` was built. `key` is the key of the fingerprints there, if
    /// available.
    ///
    /// # Errors
    /// If the folder is not a complete output of a hacc that this one supports.
    pub fn folder(
        world: &dyn World,
        out: &Utf8Path,
        key: Option<FingerprintKey>,
        sources: &mut SourceMap,
    ) -> Result<Self, Vec<Diagnostic>> {
        Self::built(world, Arc::new(OutputDir::look(out, key)?), sources)
    }

    /// The same for a folder that is open.
    pub(crate) fn built(
        world: &dyn World,
        dir: Arc<OutputDir>,
        sources: &mut SourceMap,
    ) -> Result<Self, Vec<Diagnostic>> {
        let out = dir.path();
        let (facts, _) = dir.built().map_err(|problem| vec![*problem])?;
        if facts.topology.ends_with(FOR_ANSIBLE) {
            return Err(vec![
                Diagnostic::new("out-for-ansible", format!("`{out}` holds a playbook, not the files of the hosts"))
                    .help("compare the folder that `hacc build` wrote beside it (`out`, or that of `-o`)"),
            ]);
        }
        let target = if facts.topology.ends_with(FOR_KUBERNETES) { Target::Kubernetes } else { Target::Docker };
        let built = Built { below: world, out, said: &facts.said, lock: &facts.lock };
        let path = out.join(SAID);
        let lock = LockFile::read(&built, sources, &path)?;
        let mut checked = check(&built, &path, &lock.lock, sources)
            .map_err(|problems| not_understood(out, &facts.generator, problems))?;
        crate::emit::restore_operations(&mut checked.system, |path| dir.text(path).ok());
        let (name, origin) = (out.to_string(), Origin::Folder(dir));
        Ok(Self { name, made: BTreeSet::new(), checked: Arc::new(checked), origin, target: Some(target) })
    }

    /// The key of the fingerprints of its secrets.
    pub fn key(&self) -> Option<&FingerprintKey> {
        match &self.origin {
            Origin::Topology(inputs) => inputs.values.key(),
            Origin::Folder(_) => None,
        }
    }

    /// For each secret, the name of a key and the fingerprint of its value. Values that are available get one with `key`; a folder and
    /// a locked store have their own.
    fn prints(&self, key: &FingerprintKey) -> BTreeMap<String, (String, String)> {
        let with = |id: &str, all: BTreeMap<String, String>| -> BTreeMap<_, _> {
            all.into_iter().map(|(name, print)| (name, (id.to_owned(), print))).collect()
        };
        match &self.origin {
            Origin::Topology(inputs) => {
                let mut all = with(&key.id(), inputs.values.prints(key));
                let is_locked = |of: &&Secret| inputs.kept.is_locked() && of.source.is_stored();
                all.extend(self.system().secrets.values().filter(is_locked).filter_map(|of| {
                    let (id, print) = inputs.kept.fingerprint(&of.name.value)?;
                    Some((of.name.value.clone(), (id.to_owned(), print.to_owned())))
                }));
                all
            }
            Origin::Folder(dir) => match dir.built() {
                Ok((facts, Some(id))) => with(id, facts.values.clone()),
                _ => BTreeMap::new(),
            },
        }
    }

    /// Its secret store; `None` for a folder.
    ///
    /// # Errors
    /// If it is encrypted, and has lost a secret.
    pub fn store(&self) -> Result<Option<SecretsFile>, Vec<Diagnostic>> {
        let Origin::Topology(inputs) = &self.origin else { return Ok(None) };
        inputs.kept.require_all(self.checked.generated_before())?;
        Ok(Some(inputs.kept.clone()))
    }

    fn templates(&self) -> Option<&Templates> {
        match &self.origin {
            Origin::Topology(inputs) => Some(&inputs.templates),
            Origin::Folder(_) => None,
        }
    }

    fn abilities(&self) -> Vec<Ability> {
        match &self.origin {
            Origin::Topology(inputs) => inputs.templates.abilities(),
            Origin::Folder(dir) => {
                let is_recorded = |ability: &Ability| {
                    dir.built().is_ok_and(|(facts, _)| facts.abilities.iter().any(|word| word == ability.word()))
                };
                let is_standard = self.system().templates.is_none();
                Ability::ALL.into_iter().filter(|ability| is_standard || is_recorded(ability)).collect()
            }
        }
    }

    fn built_by(&self) -> Option<Version> {
        let Origin::Folder(dir) = &self.origin else { return None };
        Version::parse(dir.built().ok()?.0.generator.strip_prefix("hacc ")?.split('+').next()?)
    }

    fn plan(
        &self,
        target: Target,
        templates: &Templates,
        changed: &BTreeSet<String>,
    ) -> Result<Emitted, Vec<Diagnostic>> {
        let checked = &*self.checked;
        let secrets = masks(&checked.system, changed);
        let built;
        let files = match &self.origin {
            Origin::Topology(inputs) => &inputs.files,
            Origin::Folder(dir) => {
                built = UserFiles::built(&checked.system, dir.copies());
                &built
            }
        };
        let Checked { system, derived, .. } = checked;
        let input = Input { system, derived, secrets: &secrets, templates, files };
        match target {
            Target::Docker => emitted(&input),
            Target::Kubernetes => manifests(&input),
        }
    }
}

/// Both sides, complete, with the files that were changed by hand if one of them is an output folder.
///
/// # Errors
/// Values that a target grammar cannot hold, templates that fail, a folder that cannot be read.
pub fn sides(old: UnrenderedSide, new: UnrenderedSide) -> Result<(Side, Side), Vec<Diagnostic>> {
    let target = old.target.or(new.target).unwrap_or_default();
    if new.target.is_some_and(|other| other != target) {
        let message =
            format!("one of `{}` and `{}` is for Kubernetes, and the other for hosts with Docker", old.name, new.name);
        return Err(vec![
            Diagnostic::new("targets-differ", message)
                .note("they have no file in common")
                .help("compare each of them with the topology"),
        ]);
    }
    // If nothing was generated yet there is no key; no fingerprint is shown or stored, so any key will do.
    let key = old.key().or(new.key()).cloned().unwrap_or_else(|| FingerprintKey::new([0; 32]));
    let (before, after) = (old.prints(&key), new.prints(&key));
    // Stores with different keys were generated apart. A folder with another key may still have the same values.
    let are_stores = old.target.or(new.target).is_none();
    let differs = |name: &&String| {
        before.get(*name).zip(after.get(*name)).is_some_and(|(old, new)| old != new && (old.0 == new.0 || are_stores))
    };
    let mut changed: BTreeSet<String> = after.keys().filter(differs).cloned().collect();
    changed.extend(new.made.iter().filter(|name| before.contains_key(*name)).cloned());
    changed.extend(generated_again(old.system(), new.system()));
    let has_other_names = |(file, now): &(&String, _)| old.system().issued.get(*file).is_some_and(|was| was != *now);
    changed.extend(new.system().issued.iter().filter(has_other_names).map(|(file, _)| Part::Certificate.name(file)));
    // A folder does not store the user's templates: if it was built with some, those of the other side stand in.
    let standard = Templates::standard();
    let [here, there] = [(&old, &new), (&new, &old)].map(|(own, other)| {
        let borrowed = other.templates().filter(|_| own.system().templates.is_some());
        own.templates().or(borrowed).unwrap_or(&standard)
    });
    let plans = threads::join(|| old.plan(target, here, &BTreeSet::new()), || new.plan(target, there, &changed));
    let (old_plan, new_plan) = (plans.0?, plans.1?);
    let mut known = KnownValues::default();
    new.tell(&mut known, &changed);
    old.tell(&mut known, &BTreeSet::new());
    let compared = withheld::compare([(&old, &old_plan.tree), (&new, &new_plan.tree)], target);
    for (side, plan, mask) in [(&old, &old_plan, NOT_SHOWN), (&new, &new_plan, ANOTHER)] {
        side.recover(&plan.tree, mask, &mut known);
        let system = side.system();
        let again = repeated(system, [old.system(), new.system()]);
        in_texts(system).chain(instead_of_names(system)).chain(again).for_each(|value| known.add(mask, value));
    }
    let known = Arc::new(known);
    let mut old = old.complete(old_plan, Secrecy { known: Arc::clone(&known), ..Secrecy::default() })?;
    let mut new = new.complete(new_plan, Secrecy { changed, known, withheld: false })?;
    (old.target, new.target) = (target, target);
    withheld::settle(compared, &mut old.tree, &new.tree);
    follow(&mut old, &new);
    let systems = [&old.checked.system, &new.checked.system];
    (old.tree, new.tree) = hide_clear(systems, std::mem::take(&mut old.tree), std::mem::take(&mut new.tree));
    Ok((old, new))
}

impl UnrenderedSide {
    /// Adds the available values of secrets, in all forms that files hold, under their names.
    fn tell(&self, known: &mut KnownValues, changed: &BTreeSet<String>) {
        if let Origin::Topology(inputs) = &self.origin {
            let hashes = hashes(self.system(), &inputs.values);
            let hashes: Vec<(String, String)> = hashes.map(|(name, hash)| (name.to_owned(), hash)).collect();
            let tokens = crate::emit::consul_tokens(self.system(), &inputs.values);
            let values = inputs.values.known().chain(inputs.kept.secrets.values());
            let hashes = hashes.iter().map(|(name, hash)| (name.as_str(), hash.as_str()));
            let tokens = tokens.iter().map(|(name, token)| (*name, token.as_str()));
            for (name, value) in values.chain(hashes).chain(tokens) {
                known.add(&by_name(name, changed), value);
            }
        }
    }

    fn complete(self, plan: Emitted, mut secrets: Secrecy) -> Result<Side, Vec<Diagnostic>> {
        let (abilities, built_by) = (self.abilities(), self.built_by());
        let Self { name, checked, origin, .. } = self;
        let Emitted { tree, services, objects, .. } = plan;
        let is_built = matches!(origin, Origin::Folder(_));
        secrets.withheld = is_built;
        let own_compose = match &origin {
            Origin::Topology(inputs) => inputs.templates.replaced().any(|(name, _)| name == COMPOSE),
            // The templates of that build are not known.
            Origin::Folder(_) => checked.system.templates.is_some(),
        };
        let (tree, by_hand) = match origin {
            Origin::Topology(_) => (tree, Vec::new()),
            Origin::Folder(dir) => as_written(&dir, &name, tree)?,
        };
        Ok(Side {
            tree,
            services,
            objects,
            own_compose,
            abilities,
            is_built,
            built_by,
            by_hand,
            secrets,
            ..Side::new(name, checked)
        })
    }
}

/// Generated secrets with another length or form: they need a new value.
fn generated_again<'a>(old: &'a System, new: &'a System) -> impl Iterator<Item = String> {
    let shape = |secret: &'a Secret| match &secret.source {
        SecretSource::Generate(length) => Some((&secret.name.value, (length.value, secret.form.value))),
        _ => None,
    };
    let before: FxHashMap<_, _> = old.secrets.values().filter_map(shape).collect();
    let after = new.secrets.values().filter_map(shape);
    after.filter(move |(name, now)| before.get(name).is_some_and(|then| then != now)).map(|(name, _)| name.clone())
}

/// The files of an output folder as they were written, and their changes since. If this hacc would write another text
/// today (or its templates are no longer available), the text on the disk counts; files with secrets are never read.
fn as_written(dir: &OutputDir, name: &str, tree: Tree) -> Result<(Tree, Vec<ByHand>), Vec<Diagnostic>> {
    let unreadable = |error: &io::Error| {
        let message = format!("`{name}` cannot be read: {}", why(error));
        vec![Diagnostic::new("out-unreadable", message).help("run hacc as a user that can read the whole folder")]
    };
    let changed = dir.changed_by_hand().map_err(|error| unreadable(&error))?;
    let edited: BTreeSet<&str> = changed.iter().map(|(path, _)| path.as_str()).collect();
    let is_compared = |path: &str| !edited.contains(path);
    let tree = as_it_stands(dir, tree, is_compared).map_err(|error| unreadable(&error))?;
    let mut by_hand = Vec::with_capacity(changed.len());
    for (path, hand) in changed {
        let text = match hand {
            ManualEdit::Edited => dir.text(&path).map_err(|error| unreadable(&error))?,
            ManualEdit::Mode | ManualEdit::Removed => Vec::new(),
        };
        let secret = dir.held_secret(&path) || tree.get(path.as_str().into()).is_none_or(|artifact| artifact.secret);
        by_hand.push(ByHand { path, hand, text, secret });
    }
    Ok((tree, by_hand))
}

/// The tree with the texts of the folder where others would be written today.
fn as_it_stands(dir: &OutputDir, tree: Tree, is_compared: impl Fn(&str) -> bool + Sync) -> io::Result<Tree> {
    /// The files that a thread hashes at once.
    const CHUNK: usize = 128;
    let mut artifacts = tree.into_artifacts();
    let update = |artifact: &mut Artifact| -> io::Result<()> {
        artifact.is_withheld |= dir.withheld(artifact.path().as_str());
        let path = artifact.path().as_str();
        if !artifact.is_masked()
            && is_compared(path)
            && !dir.held_secret(path)
            && dir.wrote(path, &artifact.body.bytes()) == Some(false)
        {
            artifact.body = dir.text(path)?.into();
        }
        Ok(())
    };
    let chunks: Vec<&mut [Artifact]> = artifacts.chunks_mut(CHUNK).collect();
    let updated = threads::map(chunks, |chunk| chunk.iter_mut().try_for_each(update));
    updated.into_iter().collect::<io::Result<()>>()?;
    Ok(Tree::new(artifacts).unwrap_or_default())
}

/// The name under which the topology of an output folder is read: no other file there has this ending.
const SAID: &str = "built.kdl";

/// A world in which an output folder holds the topology that it was built from.
struct Built<'w> {
    below: &'w dyn World,
    out: &'w Utf8Path,
    said: &'w str,
    lock: &'w str,
}

impl World for Built<'_> {
    fn read(&self, path: &Utf8Path) -> io::Result<Vec<u8>> {
        let said = self.out.join(SAID);
        match path {
            path if path == said => Ok(self.said.as_bytes().to_vec()),
            path if path == said.with_extension("lock") => Ok(self.lock.as_bytes().to_vec()),
            // It is one text. An include that was added there by hand must not read files of this machine.
            _ => Err(io::ErrorKind::NotFound.into()),
        }
    }

    fn name(&self, path: &Utf8Path) -> Utf8PathBuf {
        if path.starts_with(self.out) { format!("{} (as built)", self.out).into() } else { self.below.name(path) }
    }

    fn is_past(&self) -> bool {
        true
    }

    fn has_earlier_defaults(&self) -> bool {
        !self.said.ends_with(crate::topology::PRESENT_DEFAULTS)
    }

    fn list(&self, dir: &Utf8Path) -> io::Result<Vec<Utf8PathBuf>> {
        self.below.list(dir)
    }

    fn env(&self, name: &str) -> Option<String> {
        self.below.env(name)
    }

    fn random(&self, bytes: &mut [u8]) -> io::Result<()> {
        self.below.random(bytes)
    }
}

/// This hacc cannot read the topology from which an output folder was built.
fn not_understood(out: &Utf8Path, generator: &str, problems: Vec<Diagnostic>) -> Vec<Diagnostic> {
    let release = generator.split('+').next().unwrap_or(generator);
    let message = format!("this hacc cannot read the topology from which `{out}` was built");
    let first = Diagnostic::new("out-not-understood", message)
        .note(format!("it was written by {release}; nothing was changed"))
        .help("compare with that release, or build once with this one (`--dry-run` first shows what it would change)");
    std::iter::once(first).chain(problems).collect()
}
