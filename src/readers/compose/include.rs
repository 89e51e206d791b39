//! `include`: other Compose files, each with its own folder and variables.

use camino::{Utf8Path, Utf8PathBuf};

use super::fields::Field;
use super::files::{Role, is_remote, joined};
use super::layers::Layer;
use super::load::{Loader, Redefined, Setup};
use super::setting::{Origin, Text};
use super::tables::{KINDS, Tables};
use crate::diagnostic::Diagnostic;
use crate::readers::yaml::Kind;
use crate::source::limits;

/// One item of the list.
struct Include {
    paths: Vec<Text>,
    folder: Option<Text>,
    env_files: Vec<Text>,
}

impl Loader<'_> {
    /// Adds what the included files define below what the file itself defines.
    pub fn include(&mut self, list: &[Layer], setup: &Setup, resets: &[(usize, Option<String>)], own: &mut Tables) {
        let reader = &self.out.reader;
        let items: Vec<_> = reader.items(list, "include").into_iter().map(|item| self.item(item)).collect();
        for item in items {
            let known: Vec<_> = item.paths.iter().filter_map(|path| Some((path, path.known()?))).collect();
            self.out.complete &= known.len() == item.paths.len();
            let Some((first, main)) = known.first() else { continue };
            let span = first.span;
            let paths: Vec<_> = known.iter().map(|(_, path)| joined(&setup.folder, path)).collect();
            if is_remote(main) {
                self.used(Utf8Path::new(main), Role::Include, span, false);
                self.out.complete = false;
                continue;
            }
            if self.chain.contains(&paths[0]) || self.chain.len() >= limits::INCLUDES_IN_A_ROW {
                self.circle(first, &paths[0]);
                continue;
            }
            let folder = item.folder.as_ref().and_then(Text::known).map(|folder| joined(&setup.folder, folder));
            let folder = folder.unwrap_or_else(|| paths[0].parent().unwrap_or(Utf8Path::new("")).to_owned());
            let env_files = item.env_files.iter().filter_map(Text::known).filter(|path| *path != "/dev/null");
            let env_files: Vec<_> = env_files.map(|path| joined(&setup.folder, path)).collect();
            let inner = self.setup(folder, &item, &env_files, setup);
            let included = self.set(&paths, Role::Include, span, &inner);
            for (kind, table) in included.kinds.into_iter().enumerate() {
                for row in table.rows {
                    self.import(kind, row, resets, own);
                }
            }
        }
    }

    fn item(&self, item: Layer) -> Include {
        let reader = &self.out.reader;
        let mut include = Include { paths: Vec::new(), folder: None, env_files: Vec::new() };
        if reader.node(item).kind() != Kind::Mapping {
            include.paths.push(reader.text(item));
            return include;
        }
        for Field { key, layers } in reader.fields(&[item], "include") {
            let texts = |what| reader.items(&layers, what).into_iter().map(|layer| reader.text(layer)).collect();
            match key.written() {
                "path" => include.paths = texts("include.path"),
                "env_file" => include.env_files = texts("include.env_file"),
                "project_directory" => include.folder = reader.last(&layers).map(|layer| reader.text(layer)),
                _ => {}
            }
        }
        include
    }

    /// The included files have their own `.env`, but the variables of the including project win.
    fn setup(&mut self, folder: Utf8PathBuf, item: &Include, env_files: &[Utf8PathBuf], outer: &Setup) -> Setup {
        let mut environment = (*outer.environment).clone();
        let default = [joined(&folder, ".env")];
        let optional = item.env_files.is_empty();
        let span = item.env_files.first().or(item.paths.first()).map_or(crate::source::Span::NONE, |path| path.span);
        self.variables(if optional { &default } else { env_files }, optional, span, &mut environment);
        Setup { folder, environment: environment.into(), origin: outer.origin.and(Origin::INCLUDE) }
    }

    fn import(&mut self, kind: usize, row: Field, resets: &[(usize, Option<String>)], own: &mut Tables) {
        let name = row.key.written();
        if row.layers.is_empty()
            || resets.iter().any(|(of, reset)| *of == kind && reset.as_deref().is_none_or(|it| it == name))
        {
            return;
        }
        if let Some(before) = own.kinds[kind].get(name) {
            self.out.redefined.push(Redefined {
                kind: KINDS[kind],
                name: name.to_owned(),
                included: row.key.span,
                own: before.key.span,
            });
        }
        own.kinds[kind].add_below(row);
    }

    fn circle(&mut self, include: &Text, path: &Utf8Path) {
        let Some(from) = self.chain.iter().position(|file| file == path) else {
            let message = format!("more than {} files include each other in a row", limits::INCLUDES_IN_A_ROW);
            let problem = Diagnostic::new("compose-limit", message).label(include.span, "this one is not read");
            return self.out.reader.report(problem.help("include the files from one place"));
        };
        let way: Vec<_> = self.chain[from..].iter().map(|file| file.as_str()).chain([path.as_str()]).collect();
        let problem = Diagnostic::new("compose-circle", format!("{path} includes itself"))
            .label(include.span, "this `include` closes the circle")
            .note(format!("the files include each other: {}", way.join(" → ")))
            .help("remove one of these includes");
        self.out.reader.report(problem);
    }
}
