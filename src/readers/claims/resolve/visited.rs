//! Containers in which a script starts a further program, with `docker exec` and the like. It can open any port.

use rustc_hash::FxHashSet;

use crate::readers::claims::runtime::is_tool;
use crate::readers::compose::{Service, Text};
use crate::readers::folder::{Folder, Tree};
use crate::readers::shell::{Script, is_shell, read_text};

/// The names of these containers and services.
#[derive(Default)]
pub(super) struct Visited {
    names: FxHashSet<String>,
    /// Whether only the running script knows one of the names.
    any: bool,
}

impl Visited {
    pub fn of(folder: &Folder) -> Self {
        let mut visited = Self::default();
        for file in folder.files.iter().filter(|file| file.text.contains(" exec ")) {
            let Tree::Shell(script) = &file.tree else { continue };
            for call in script.commands().filter_map(|command| command.invocations().pop()) {
                let Some(container) = call.container else { continue };
                let is_harmless = match call.code() {
                    Some(code) => has_only_tools(&read_text(&code.to_text()).0),
                    None => is_tool(&call.program) || is_shell(&call.program) && call.args.is_empty(),
                };
                if is_harmless {
                    continue;
                }
                let names = container.values();
                visited.any |= names.is_empty();
                for name in &names {
                    visited.add(&name.value);
                }
            }
        }
        visited
    }

    /// Compose makes `shop-web-1` of the service `web`.
    fn add(&mut self, name: &str) {
        self.names.insert(name.to_owned());
        if let Some((rest, _)) = name.rsplit_once(['-', '_']).filter(|(_, number)| number.parse::<u16>().is_ok()) {
            self.names.extend(rest.match_indices(['-', '_']).take(8).map(|(at, _)| rest[at + 1..].to_owned()));
        }
    }

    pub fn has(&self, service: &Service) -> bool {
        let mut names = service.container_name.iter().chain([&service.name]).map(Text::masked);
        self.any || names.any(|name| self.names.contains(name))
    }
}

fn has_only_tools(script: &Script) -> bool {
    script.commands().filter_map(|command| command.invocations().pop()).all(|call| is_tool(&call.program))
}
