//! Shell scripts whose result depends on the shell.

use super::Builder;
use crate::readers::folder::Tree;
use crate::readers::shell::Command;
use crate::source::Span;
use crate::system::{Fact, ScriptClaim};

impl Builder<'_> {
    /// Every shell script of the folder.
    pub(super) fn shells(&mut self) {
        for file in &self.folder.files {
            let Tree::Shell(script) = &file.tree else { continue };
            let line = script.print().lines().next().unwrap_or_default();
            let start = script.span().start;
            let shell = match script.interpreter() {
                Some(shell) => {
                    let length = u32::try_from(line.trim_end().len()).unwrap_or(0);
                    Fact::written(shell.to_owned(), Span::new(start, start + length))
                }
                None => Fact::absent(),
            };
            let echoes = script.commands().filter_map(echo).collect();
            self.system.scripts.push(ScriptClaim { shell, echoes });
        }
    }
}

/// The option of an `echo -e` that writes variables into a file of variables.
fn echo(command: Command<'_>) -> Option<Span> {
    let echo = command.runs("echo")?;
    let (option, text) = (echo.args.first()?, echo.args.get(1)?);
    let assigned = text.raw().trim_start_matches(['"', '\'']);
    let name = assigned.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'_').count();
    let stored = command.redirects().any(|redirect| {
        redirect.operator.starts_with('>')
            && redirect.descriptor.is_none_or(|number| number == "1")
            && redirect.target.raw().contains("env")
    });
    let is_option = ["-e", "-ne", "-en"].iter().any(|known| option.is(known));
    (is_option && stored && name > 0 && assigned[name..].starts_with('=')).then(|| option.span())
}
