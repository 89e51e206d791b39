//! Files that a project names on the host, and that are not there.

use camino::{Utf8Path, Utf8PathBuf};

use super::{Container, Found, Usage};
use crate::readers::among;
use crate::readers::compose::{BY_COMPOSE, Mount, Role, Text, refusal};
use crate::readers::folder::{Folder, Inventory, OnDisk, Project};
use crate::readers::names::{clean, is_glob};
use crate::source::Span;
use crate::suggest::{closest_within, is_one_step};
use crate::system::line::docker::DockerEffect;
use crate::system::{Happens, ProblemClaim};

/// Missing paths for which a similar one is searched.
const MAX_SEARCHES: usize = 200;

/// Extensions of files that people write and commit, unlike data, keys and the results of a build.
const WRITTEN: &str = "cfg cnf conf config ctmpl hcl ini json lua map sh template toml yaml yml";

const NO_IMAGE: &str = "Docker does not build the image, so `docker compose up` fails";

pub(super) fn is_written(path: &Utf8Path) -> bool {
    path.extension().is_some_and(|end| among(WRITTEN, end)) || path.ends_with("enabled_plugins")
}

fn letters(path: &Utf8Path) -> String {
    path.as_str().replace(|c: char| c.is_ascii_digit(), "")
}

/// A path as a file in `home` writes it.
fn shown(path: &Utf8Path, home: &Utf8Path) -> String {
    path.strip_prefix(home).unwrap_or(path).to_string()
}

/// Whether a file that needs `-f` names a path from a folder above its own, as an overlay or with `--project-directory`.
fn starts_above(folder: &Folder, project: &Project, path: &Utf8Path) -> bool {
    let stem = project.files.first().and_then(|file| folder.files[*file].path.file_stem()).unwrap_or_default();
    let Some(rest) = path.strip_prefix(&project.folder).ok().filter(|_| !among("compose docker-compose", stem)) else {
        return false;
    };
    project
        .folder
        .ancestors()
        .skip(1)
        .any(|above| matches!(folder.inventory.get(&above.join(rest)), OnDisk::File | OnDisk::Folder))
}

impl Usage<'_> {
    /// The existing path that was probably meant: with a slip in one name, or the same file in another folder below `home`.
    fn meant(&self, disk: &Inventory, path: &Utf8Path, home: &Utf8Path) -> Option<Utf8PathBuf> {
        if self.searches.replace(self.searches.get() + 1) >= MAX_SEARCHES {
            return None;
        }
        let (folder, name) = disk.last_step(path)?;
        let rest = path.strip_prefix(folder.join(name)).ok()?;
        let with = |name: &str| clean(&folder.join(name).join(rest));
        let names = disk.entries(folder).iter().map(|entry| entry.name.as_str());
        let mut names: Vec<&str> =
            names.filter(|name| matches!(disk.get(&with(name)), OnDisk::File | OnDisk::Folder)).collect();
        names.sort_by_key(|name| self.mounted.contains(with(name).as_path()));
        let has_stem = |other: &&str| {
            is_written(path) && is_written(Utf8Path::new(other)) && Utf8Path::new(other).file_stem() == path.file_stem()
        };
        let near = closest_within(name, names.iter().copied(), 2).or_else(|| names.iter().copied().find(has_stem));
        near.map(with).or_else(|| {
            let others = disk.named(path.file_name().filter(|name| is_written(path) || *name == "Dockerfile")?);
            others
                .filter(|other| other.starts_with(home))
                .min_by_key(|other| (self.mounted.contains(other.as_path()), other.clone()))
        })
    }

    /// The problem of a missing path. Without a similar one, the folder may be only a part of the project.
    fn missing(
        &self,
        disk: &Inventory,
        (what, effect): (&str, &'static str),
        (path, at): (&Utf8Path, Span),
        home: &Utf8Path,
    ) -> Option<ProblemClaim> {
        disk.lacks(path).then(|| {
            let (happens, help) = match self.meant(disk, path, home) {
                Some(meant) => {
                    let is_slip = is_one_step(meant.as_str(), path.as_str())
                        && !meant.as_str().eq_ignore_ascii_case(path.as_str());
                    (
                        if is_slip { Happens::Yes } else { Happens::Unknown },
                        format!("did you mean `{}`?", shown(&meant, home)),
                    )
                }
                None => (Happens::Later, "correct the path, or add the file".to_owned()),
            };
            ProblemClaim {
                happens,
                ..refusal(format!("the {what} `{}` does not exist", shown(path, home)), (at, "not found"), effect, help)
            }
        })
    }

    /// The files of `include`, `extends`, `env_file`, `configs` and `secrets`.
    pub fn missing_files(&self, folder: &Folder, project: &Project) -> Vec<ProblemClaim> {
        let model = &project.model;
        let parts = model.files.iter().filter(|file| matches!(file.role, Role::Include | Role::Extends));
        let variables = model.services.iter().flat_map(|service| &service.env_files).filter(|file| file.required);
        let variables = variables.filter_map(|file| Some((file.path.as_deref()?, file.written.span)));
        let given = model
            .configs
            .iter()
            .chain(&model.secrets)
            .filter_map(|file| Some((file.path.as_deref()?, file.file.as_ref()?.span)));
        let read = parts
            .map(|file| (file.path.as_path(), file.span))
            .chain(variables.filter(|(path, _)| !path.ends_with(".env")));
        let all =
            read.map(|place| (place, BY_COMPOSE)).chain(given.map(|place| (place, "no container that uses it starts")));
        let all = all.filter(|((path, _), _)| !project.is_fragment && !starts_above(folder, project, path));
        all.filter_map(|(place, effect)| self.missing(&folder.inventory, ("file", effect), place, &project.folder))
            .collect()
    }
}

impl Container<'_, '_> {
    pub fn missing_mounts(&self) -> Vec<Found> {
        // The paths of an overlay start at the folder of another file.
        let mounts = self.runtime.service.volumes.iter().filter(|_| !self.runtime.project.is_fragment);
        mounts.filter_map(|mount| self.missing_mount(mount)).collect()
    }

    fn missing_mount(&self, mount: &Mount) -> Option<Found> {
        let (disk, home) = (&self.folder.inventory, &self.runtime.project.folder);
        let source = mount
            .source
            .as_ref()
            .filter(|source| !source.masked().starts_with('/') && !source.masked().contains('\\'))?;
        let path = mount
            .path
            .as_deref()
            .filter(|path| self.runtime.host_lacks(path) && !starts_above(self.folder, self.runtime.project, path))?;
        let target = Utf8Path::new(mount.target.masked());
        let has_part = |words: &str| target.iter().any(|part| among(words, part));
        let is_file = is_written(path) || is_written(target);
        let is_input =
            is_file || mount.read_only || has_part("conf conf.d config docker-entrypoint-initdb.d etc scripts");
        let meant = self.usage.meant(disk, path, home).filter(|meant| {
            // Docker creates `data3` beside `data1`, and `logs` beside `lib`.
            let is_spare = !self.usage.mounted.contains(meant.as_path());
            is_file
                || disk.get(meant) == OnDisk::File
                || (is_input && (is_spare || mount.read_only || letters(meant) != letters(path)))
        });
        let holds_main = super::configuration::is_main_place(self.member.program, target);
        let meant = meant.or_else(|| {
            self.spare()
                .filter(|_| holds_main)
                .map(|file| if is_file { file.path.clone() } else { file.parent().to_owned() })
        });
        let is_conf = |path: &Utf8Path| path.extension().is_some_and(|end| among("cfg conf", end));
        let mut beside = disk.entries(path.parent()?).iter().take(MAX_SEARCHES);
        let has_neighbour = is_conf(path) && beside.any(|entry| is_conf(entry.name.as_str().into()));
        let is_needed = holds_main || (is_file && !self.member.program.is_foreign());
        let effect = DockerEffect::SourceMissing {
            path: path.to_string(),
            is_needed: is_needed && source.variables().iter().all(|used| used.name == "PWD"),
            has_evidence: meant.is_some() || has_neighbour,
            meant: meant.as_ref().map(|meant| format!("./{}", shown(meant, home))),
        };
        (is_file || meant.is_some()).then_some((effect, source.span, None))
    }

    /// The build context, the Dockerfile, and the sources of `COPY`.
    pub fn missing_for_build(&self) -> Vec<ProblemClaim> {
        let (disk, service, home) = (&self.folder.inventory, self.runtime.service, &self.runtime.project.folder);
        let Some(build) = service.build.as_ref().filter(|_| !self.runtime.project.is_fragment) else {
            return Vec::new();
        };
        let Some(context) = build
            .path
            .as_deref()
            .filter(|path| disk.get(path) == OnDisk::Folder || !starts_above(self.folder, self.runtime.project, path))
        else {
            return Vec::new();
        };
        let missing = |what, path: &Utf8Path, at, home| self.usage.missing(disk, (what, NO_IMAGE), (path, at), home);
        let at = build.context.as_ref().map_or(service.name.span, |text| text.span);
        if disk.get(context) != OnDisk::Folder {
            return missing("build context", context, at, home).into_iter().collect();
        }
        let has_other = build.is_inline
            || ["dockerfile", "Containerfile"].iter().any(|name| disk.get(&context.join(name)) == OnDisk::File);
        let name = build.dockerfile.as_ref().map_or((!has_other).then_some("Dockerfile"), Text::known);
        let at = build.dockerfile.as_ref().map_or(at, |text| text.span);
        let mut found: Vec<_> =
            name.and_then(|name| missing("file", &clean(&context.join(name)), at, home)).into_iter().collect();
        let copies =
            self.runtime.instructions.iter().filter_map(|one| one.copied()).filter(|copied| copied.from.is_none());
        for source in copies.flat_map(|copied| copied.sources) {
            // Docker does not leave the context.
            let path = clean(&context.join(source.text.trim_start_matches('/').trim_start_matches("../")));
            if source.is_known
                && !source.assumed
                && !is_glob(&source.text)
                && !source.text.contains([':', '<', '$', '\\'])
            {
                let problem = missing("source", &path, source.span, home)
                    .filter(|problem| is_written(&path) || problem.happens == Happens::Yes);
                found.extend(problem.map(|problem| ProblemClaim {
                    text: problem.text.label(at, "paths start at this build context"),
                    ..problem
                }));
            }
        }
        found
    }

    /// A `sed` that is to replace the default package mirror, and misspells it.
    pub fn mirror_slips(&self) -> impl Iterator<Item = ProblemClaim> {
        const MIRRORS: [&str; 4] =
            ["archive.ubuntu.com", "deb.debian.org", "dl-cdn.alpinelinux.org", "security.debian.org"];
        let words = self.runtime.build_calls().iter().filter(|call| call.program == "sed").flat_map(|call| &call.args);
        words.filter_map(|word| {
            let pattern =
                word.value.as_deref()?.strip_prefix('s')?.split(['/', '#', '|', '@']).nth(1)?.replace('\\', "");
            let meant = MIRRORS
                .iter()
                .find(|mirror| !mirror.contains(&pattern) && !pattern.contains('*') && is_one_step(mirror, &pattern))?;
            let effect = "the build still uses the default package mirror";
            let problem = refusal(
                "this `sed` replaces nothing",
                (word.span, "no such mirror"),
                effect,
                format!("did you mean `{meant}`?"),
            );
            Some(ProblemClaim { refused: false, happens: Happens::Later, ..problem })
        })
    }
}
