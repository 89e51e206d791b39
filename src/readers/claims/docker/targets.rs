//! Paths in a container that do not fit what is mounted there.

use camino::Utf8Path;

use super::sources::is_written;
use super::{Container, Found};
use crate::readers::among;
use crate::readers::compose::{MountKind, Outcome, Text};
use crate::readers::folder::OnDisk;
use crate::suggest::closest_within;
use crate::system::line::docker::DockerEffect;

/// Folders of official images besides that for data, and files that their programs read.
const PLACES: [(&str, &str, &str); 5] = [
    ("consul", "/consul/config", ""),
    ("haproxy", "/usr/local/etc/haproxy", ""),
    ("mariadb mongo mysql postgres", "/docker-entrypoint-initdb.d", ""),
    ("nginx", "/etc/nginx/conf.d /usr/share/nginx/html", "/etc/nginx/nginx.conf /etc/nginx/conf.d/default.conf"),
    (
        "rabbitmq",
        "/etc/rabbitmq/conf.d",
        "/etc/rabbitmq/rabbitmq.conf /etc/rabbitmq/enabled_plugins /var/lib/rabbitmq/.erlang.cookie",
    ),
];

impl Container<'_, '_> {
    /// The known folders and files of its image.
    fn places(&self) -> (Vec<&'static str>, &'static str) {
        let Some(image) = self.runtime.image() else { return (Vec::new(), "") };
        let (_, folders, files) = PLACES.into_iter().find(|(names, ..)| among(names, image.name)).unwrap_or_default();
        (folders.split_whitespace().chain(image.facts.data.split_whitespace()).collect(), files)
    }

    /// A file in place of a folder, and the reverse.
    pub fn wrong_kinds(&self) -> Vec<Found> {
        let (disk, (folders, files)) = (&self.folder.inventory, self.places());
        let mounts = self.runtime.service.volumes.iter().filter(|_| !self.runtime.project.is_fragment);
        let wrong = mounts.filter_map(|mount| {
            let target = Utf8Path::new(mount.target.known()?).components().as_path();
            let is_volume =
                mount.kind == Some(MountKind::Volume) && !mount.has_subpath && among(files, target.as_str());
            let is_file = match mount.path.as_deref().map(|path| (disk.get(path), disk.entries(path))) {
                Some((OnDisk::File, _))
                    if folders
                        .iter()
                        .chain(&["/etc/keepalived", "/usr/local/bin"])
                        .any(|folder| Utf8Path::new(folder).starts_with(target)) =>
                {
                    true
                }
                Some((OnDisk::Folder, entries))
                    if !self.member.program.is_foreign() && (is_written(target) || among(files, target.as_str())) =>
                {
                    // HAProxy reads the `.cfg` files of a folder.
                    let is_cfg = |path: &Utf8Path| path.extension() == Some("cfg");
                    (!is_cfg(target) || !entries.iter().any(|entry| is_cfg(entry.name.as_str().into())))
                        .then_some(false)?
                }
                None if is_volume && mount.source.as_ref().is_some_and(|name| !name.masked().contains(['.', '/'])) => {
                    false
                }
                _ => return None,
            };
            Some((DockerEffect::WrongKind { is_file }, mount.target.span, None))
        });
        wrong.filter(|_| self.runtime.image().is_some()).collect()
    }

    /// Targets with a variable that is meant as the container's. Compose takes it from the host.
    pub fn targets_of_host(&self) -> Vec<Found> {
        let service = self.runtime.service;
        let own = |name: &str| service.environment.iter().find(|pair| pair.name.written() == name);
        let is_meant = |name: &str| match own(name) {
            // A value from the host makes both the same.
            Some(pair) => {
                !pair.name.origin.is_env_file() && pair.value.as_ref().is_some_and(|of| of.variables().is_empty())
            }
            // `user` and `build` can copy the account of the host.
            None => name == "HOME" && service.user.is_none() && service.build.is_none(),
        };
        let found = service.volumes.iter().filter_map(|mount| {
            let mut unset = mount.target.variables().iter().filter(|used| used.outcome == Outcome::Unset);
            let variable = unset.find(|used| is_meant(&used.name))?.name.clone();
            // Tools that pass paths to the host need the same one on both sides.
            let plain =
                |path: &Text| path.written().trim_end_matches('/').replace(['{', '}'], "").replace('~', "$HOME");
            let is_mirror = mount.source.as_ref().map(plain) == Some(plain(&mount.target));
            let works_there = service.working_dir.iter().flat_map(Text::variables).any(|used| used.name == variable);
            (!is_mirror && !works_there).then_some((DockerEffect::TargetOfHost { variable }, mount.target.span, None))
        });
        found.collect()
    }

    /// Targets that miss a path of the image by a slip.
    pub fn misspelt_targets(&self) -> Vec<Found> {
        let (mut places, files) = self.places();
        places.extend(files.split_whitespace().filter(|file| !file.starts_with("/etc/")));
        places.retain(|place| {
            place.len() > "/data/db".len() && !self.runtime.has_files_in(place) && self.runtime.all_calls_known()
        });
        let misspelt = self.runtime.service.volumes.iter().filter_map(|mount| {
            let target = mount.target.known()?.trim_end_matches('/');
            let meant =
                closest_within(target, places.iter().copied(), 2).filter(|_| !target.starts_with("/var/log/"))?;
            (!self.mentions(target))
                .then(|| (DockerEffect::TargetUnread { meant: meant.to_owned() }, mount.target.span, None))
        });
        misspelt.collect()
    }
}
