//! Images of brokers: which are the official ones.

use crate::readers::compose::Service;

/// Names of the official image (<https://hub.docker.com/_/rabbitmq>).
const OFFICIAL: [&str; 5] = [
    "rabbitmq",
    "library/rabbitmq",
    "docker.io/rabbitmq",
    "docker.io/library/rabbitmq",
    "public.ecr.aws/docker/library/rabbitmq",
];

/// The image of a broker.
#[derive(Clone, Copy, Debug)]
pub(super) struct Image<'f> {
    name: &'f str,
    tag: &'f str,
    built: bool,
}

impl<'f> Image<'f> {
    pub fn of(service: &'f Service) -> Option<Self> {
        let text = service.image.as_ref()?;
        let rest = text.masked().split('@').next().unwrap_or_default();
        // A colon before the last slash is a registry's port.
        let (name, tag) = match rest.rsplit_once(':') {
            Some((name, tag)) if !tag.contains('/') => (name, tag),
            _ => (rest, ""),
        };
        Some(Self { name, tag, built: service.build.is_some() })
    }

    /// Its whole name, to compare it with others.
    pub const fn name(&self) -> &'f str {
        self.name
    }

    /// Whether it is the official one, whose configuration is known.
    pub fn is_official(&self) -> bool {
        !self.built && OFFICIAL.contains(&self.name)
    }

    /// Its tag, which can contain unknown variables.
    pub const fn tag(&self) -> &'f str {
        self.tag
    }
}
