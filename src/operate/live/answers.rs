//! The output of `probe.sh`, by host, subject and topic.

use std::collections::BTreeMap;

use crate::remote::{Machine, Reply, Unreachable};
use crate::system::{Id, System, Unit};

/// The subject of probes that concern no member.
pub(super) const HOST: &str = "-";

#[derive(Default)]
pub(in crate::operate) struct Answers(BTreeMap<[String; 3], Answer>);

#[derive(Default)]
struct Answer {
    output: String,
    /// `None`: the output is not complete.
    code: Option<i32>,
}

impl Answers {
    /// Adds the reply of a host; an error if its script or Docker failed.
    pub fn add(&mut self, machine: &Machine, reply: &Reply) -> Result<(), Unreachable> {
        if reply.code != 0 {
            return Err(Unreachable(format!("the probes failed: {}", reason(&reply.stderr, reply.code))));
        }
        self.read(&machine.name, &reply.stdout);
        match self.get(&machine.name, HOST, "containers") {
            Err(why) if !machine.packages => Err(Unreachable(format!("Docker does not answer: {why}"))),
            _ => Ok(()),
        }
    }

    /// Adds the output of a host.
    pub fn read(&mut self, host: &str, output: &str) {
        for (subject, rest) in output.lines().filter_map(|line| line.split_once(' ')) {
            let Some((topic, text)) = rest.split_once([' ', '=']) else { continue };
            let answer = self.0.entry([host, subject, topic].map(str::to_owned)).or_default();
            if rest[topic.len()..].starts_with('=') {
                answer.code = text.parse().ok();
            } else {
                answer.output.extend([text, "\n"]);
            }
        }
    }

    /// The output of a probe, or why it failed.
    pub fn get(&self, host: &str, subject: &str, topic: &str) -> Result<&str, String> {
        match self.0.get(&[host, subject, topic].map(str::to_owned)) {
            Some(Answer { output, code: Some(0) }) => Ok(output),
            Some(Answer { output, code: Some(code) }) => Err(reason(output, *code)),
            _ => Err("no answer".to_owned()),
        }
    }

    /// Whether a probe ran. 125 is a failure of Docker or `timeout` itself.
    pub fn ran(&self, host: &str, subject: &str, topic: &str) -> bool {
        let answer = self.0.get(&[host, subject, topic].map(str::to_owned));
        answer.and_then(|answer| answer.code).is_some_and(|code| code != 125)
    }

    /// [`get`](Self::get) for a probe of a unit.
    pub fn of(&self, system: &System, unit: Id<Unit>, topic: &str) -> Result<&str, String> {
        let (host, name) = super::names(system, unit);
        self.get(host, name, topic)
    }
}

fn reason(output: &str, code: i32) -> String {
    match (code, output.trim().lines().next_back()) {
        // From `timeout`, after TERM and after KILL.
        (124 | 137, _) => "no answer within the time limit".to_owned(),
        (_, Some(line)) => line.to_owned(),
        _ => format!("the check ended with exit code {code}"),
    }
}
