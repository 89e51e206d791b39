//! What has to be healthy after a step.

use super::Platform;

/// Seconds in which a service has to become healthy. A broker with an empty disk waits up to 600 s for the others.
pub const HEALTH_LIMIT_SECONDS: u64 = 900;

/// A service of the new side that has to become healthy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait<'a> {
    /// Its host, which need not be that of the step.
    pub host: &'a str,
    /// What runs it there.
    pub platform: Platform<'a>,
    /// Its name.
    pub service: &'a str,
    /// Seconds after which the step has failed.
    pub limit_seconds: u64,
}

impl Wait<'_> {
    /// A command for the folder of its host that succeeds if the service is healthy now.
    pub fn command(&self) -> String {
        let service = self.service;
        match self.platform {
            Platform::Docker { new, .. } => {
                format!("docker ps -q -f 'name=^{new}-{service}$' -f health=healthy -f health=none | grep -q .")
            }
            Platform::Packages { .. } => format!("./install --healthy {service}"),
            Platform::Kubernetes { namespace } => {
                format!(
                    "kubectl wait -n {namespace} rabbitmqcluster/{service} --for=condition=AllReplicasReady --timeout=0"
                )
            }
        }
    }
}
