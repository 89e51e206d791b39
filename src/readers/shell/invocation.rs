//! The program that a command runs, also after `sudo`, `docker exec` and the like.

use super::command::Command;
use super::options::{Arguments, DOCKER, DOCKER_COMPOSE, DOCKER_EXEC, Syntax};
use super::word::Word;

/// A program with its arguments.
#[derive(Clone, Debug)]
pub struct Invocation<'a> {
    /// Its name without its folder: `rabbitmqctl` for `/usr/sbin/rabbitmqctl`.
    pub program: String,
    /// Its arguments.
    pub args: Vec<Word<'a>>,
    /// The container or service in which it runs, after `docker exec` and the like.
    pub container: Option<Word<'a>>,
}

/// How many programs are found in one command.
const MAX_INVOCATIONS: usize = 8;

impl<'a> Command<'a> {
    /// The programs that this command runs, the outermost first: `sudo`, `docker` and `rabbitmqctl` for
    /// `sudo docker exec mq1 rabbitmqctl status`. Empty if only the running shell knows the name.
    #[must_use]
    pub fn invocations(self) -> Vec<Invocation<'a>> {
        let mut found: Vec<Invocation<'a>> = Vec::new();
        let (mut words, mut container): (Vec<_>, _) = (self.words().collect(), None);
        while found.len() < MAX_INVOCATIONS
            && let Some((name, args)) = words.split_first()
            && let Some(program) = name.resolve()
        {
            let program = program.value.rsplit('/').next().unwrap_or_default().to_owned();
            let next = Invocation { program, args: args.to_vec(), container };
            let inner = next.inner();
            found.push(next);
            let Some(inner) = inner else { break };
            (words, container) = inner;
        }
        found
    }

    /// The program with this name if this command runs it, whatever is before it.
    #[must_use]
    pub fn runs(self, program: &str) -> Option<Invocation<'a>> {
        self.invocations().into_iter().find(|found| found.program == program)
    }
}

impl<'a> Invocation<'a> {
    /// The code that a shell gets as an argument: `CODE` of `bash -c CODE`. Read it with [`read_text`](super::read_text).
    #[must_use]
    pub fn code(&self) -> Option<Word<'a>> {
        if !matches!(&*self.program, "sh" | "bash" | "dash" | "ash" | "ksh" | "zsh" | "su") {
            return None;
        }
        // Not an option with a value for a shell, but `-lc CODE` and `su -c CODE` have the same form.
        let flag = self.args.iter().position(|word| {
            let start = word.start();
            start.starts_with('-') && !start.starts_with("--") && start.ends_with('c')
        })?;
        self.args.get(flag + 1).copied()
    }

    /// The words of the command that this program runs, and the container in which it does.
    fn inner(&self) -> Option<(Vec<Word<'a>>, Option<Word<'a>>)> {
        let (options, operands): (fn(&str) -> bool, usize) = match &*self.program {
            "docker" | "docker-compose" | "podman" | "nerdctl" | "kubectl" => return self.in_container(),
            "exec" => (|name| name == "a", 0),
            "nohup" | "setsid" | "command" | "builtin" | "tini" | "dumb-init" | "eatmydata" => (|_| false, 0),
            "sudo" => (
                |name| {
                    matches!(
                        name,
                        "u" | "user"
                            | "g"
                            | "group"
                            | "h"
                            | "host"
                            | "p"
                            | "prompt"
                            | "C"
                            | "D"
                            | "R"
                            | "r"
                            | "t"
                            | "T"
                            | "U"
                    )
                },
                0,
            ),
            "env" => (|name| matches!(name, "u" | "unset" | "C" | "chdir"), 0),
            "nice" => (|name| matches!(name, "n" | "adjustment"), 0),
            "ionice" => (|name| matches!(name, "c" | "class" | "n" | "classdata"), 0),
            "stdbuf" => (|name| matches!(name, "i" | "o" | "e"), 0),
            "watch" => (|name| matches!(name, "n" | "interval"), 0),
            "xargs" => (|name| matches!(name, "I" | "n" | "P" | "L" | "d" | "a" | "s" | "E"), 0),
            "timeout" => (|name| matches!(name, "k" | "kill-after" | "s" | "signal"), 1),
            "gosu" | "su-exec" | "chroot" => (|_| false, 1),
            _ => return None,
        };
        let syntax = Syntax { takes_value: options, operands_end: true, long_names: false };
        let words = Arguments::new(&self.args, &syntax).operands;
        // `env NAME=value command`
        let set = words.iter().skip(operands).take_while(|word| word.start().contains('=')).count();
        Some((words.get(operands + set..)?.to_vec(), self.container))
    }

    fn in_container(&self) -> Option<(Vec<Word<'a>>, Option<Word<'a>>)> {
        let mut syntax = if self.program == "docker-compose" { DOCKER_COMPOSE } else { DOCKER };
        let mut words = Arguments::new(&self.args, &syntax).operands;
        if words.first()?.is("compose") || words.first()?.is("container") {
            syntax = DOCKER_COMPOSE;
            words = Arguments::new(&words[1..], &syntax).operands;
        }
        if !words.first()?.is("exec") {
            return None;
        }
        let words = Arguments::new(&words[1..], &DOCKER_EXEC).operands;
        let (container, rest) = words.split_first()?;
        // `kubectl exec POD -- command`
        let rest = if rest.first().is_some_and(|word| word.is("--")) { &rest[1..] } else { rest };
        Some((rest.to_vec(), Some(*container)))
    }
}
