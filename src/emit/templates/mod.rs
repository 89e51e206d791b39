//! hacc's templates, and those of the user that replace them.

mod abilities;
mod catalogue;
mod command;
mod write;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use camino::Utf8Path;
use minijinja::syntax::SyntaxConfig;
use minijinja::{Environment, ErrorKind, UndefinedBehavior, Value};

use crate::diagnostic::Diagnostic;
use crate::source::{BYTE_ORDER_MARK, Encoding, Kind, SourceMap, Span, Spanned};
use crate::suggest::closest;

use crate::world::World;

pub use abilities::Ability;
pub(super) use catalogue::find;
pub use catalogue::{CATALOGUE, Template};

/// The shell function `owner`. `install` and `hacc apply` both run it, so that they agree on whose a service is.
pub(crate) const OWNER_FUNCTION: &str = include_str!("../../../stdlib/operate/shared/owner.sh");

/// Steps that a template of the user may take: far more than the largest topology needs, and few enough to end soon.
const FUEL: u64 = 20_000_000;

/// A larger template of the user is refused, in bytes.
pub(super) const LARGEST: usize = 64 << 10;

/// Stack for each byte of a template while it is parsed: the engine recurses on `not not not …`, on `a|f|f|f…` and the
/// like, at worst one level per byte. Only the used part takes memory.
const STACK: usize = 8 << 10;

/// How many files that replace nothing are named; the rest are counted.
const NAMED: usize = 10;

/// Code of the error for a template that takes more.
pub(super) const ENDLESS: &str = "template-endless";

/// All templates, ready to be filled.
pub struct Templates {
    /// Public for the test that lists the variables of each template.
    pub engine: Cow<'static, Environment<'static>>,
    /// Base offset and text of each template that the user replaced.
    replaced: BTreeMap<String, Span>,
    /// Text of the replaced templates, for the fingerprint of a build.
    texts: BTreeMap<String, String>,
    /// The names of those that the user keeps private.
    private: Vec<String>,
}

impl Templates {
    /// hacc's own templates.
    pub fn standard() -> Self {
        static ENGINE: LazyLock<Environment<'static>> = LazyLock::new(engine);
        Self { engine: Cow::Borrowed(&ENGINE), replaced: BTreeMap::new(), texts: BTreeMap::new(), private: Vec::new() }
    }

    /// hacc's templates with those that a folder of the user replaces: `DIR/rabbitmq/rabbitmq.conf.j2` replaces
    /// `rabbitmq/rabbitmq.conf`. `dir` is relative to the folder of the topology, `base`.
    ///
    /// # Errors
    /// A folder that cannot be read, files that replace nothing, templates that do not parse; all of them.
    pub fn load(
        dir: Option<&Spanned<String>>,
        base: &Utf8Path,
        world: &dyn World,
        sources: &mut SourceMap,
    ) -> Result<Self, Vec<Diagnostic>> {
        let mut templates = Self::standard();
        let Some(named) = dir else { return Ok(templates) };
        templates.engine.to_mut().set_fuel(Some(FUEL));
        let dir = base.join(&named.value);
        let at = named.span;
        let unreadable = |path: &Utf8Path, error: &std::io::Error| {
            let why = match error.kind() {
                std::io::ErrorKind::NotFound => "there is no such folder".to_owned(),
                _ => error.to_string(),
            };
            Diagnostic::new("templates-unreadable", format!("`{path}` cannot be read: {why}")).label(at, "named here")
        };
        let files = world
            .list(&dir)
            .map_err(|error| vec![unreadable(&dir, &error).help("name a folder, relative to the topology")])?;
        let mut problems = Vec::new();
        let mut strange = 0_usize;
        for file in files {
            let path = dir.join(&file);
            let Some(name) = file.as_str().strip_suffix(".j2").filter(|name| catalogue::find(name).is_some()) else {
                strange += 1;
                if strange <= NAMED {
                    problems.push(replaces_nothing(&path, file.as_str(), at));
                }
                continue;
            };
            let text = match world.read(&path) {
                Ok(bytes) => Encoding::decode(bytes),
                Err(error) => {
                    problems.push(unreadable(&path, &error).help("replace it by a text file, or remove it"));
                    continue;
                }
            };
            // The mark shows the encoding of the template; in an emitted file, it would be a character of the first
            // word.
            let text = match text {
                Ok((text, _)) => text.trim_start_matches(BYTE_ORDER_MARK).to_owned(),
                Err(found) => {
                    let message = format!("{path} cannot be read: {found}");
                    let problem = Diagnostic::new("templates-unreadable", message).label(at, "named here");
                    problems.push(problem.help(found.help(path.as_str())));
                    continue;
                }
            };
            if text.len() > LARGEST {
                let message = format!("{path} has {} bytes; a template has at most {} KiB", text.len(), LARGEST >> 10);
                let problem = Diagnostic::new("templates-unreadable", message).label(at, "named here");
                problems.push(problem.help("write a shorter template"));
                continue;
            }
            if let Some(c) = text.chars().find(|c| c.is_control() && !matches!(c, '\n' | '\t')) {
                let message = format!("{path} has the control character U+{:04X}", u32::from(c));
                let problem = Diagnostic::new("templates-unreadable", message)
                    .label(at, "named here")
                    .note("it would be in the emitted files, which programs may then not read");
                problems.push(problem.help(if c == '\r' { "save it with LF as line end" } else { "remove it" }));
                continue;
            }
            if let Some(id) = sources.add_as(Kind::Template, world.name(&path), text.as_str()) {
                templates.replaced.insert(name.to_owned(), sources.get(id).span());
            }
            templates.texts.insert(name.to_owned(), text.clone());
            if let Err(error) = add(templates.engine.to_mut(), name, text) {
                problems.push(templates.report(name, &error, &Value::UNDEFINED, Span::NONE));
            }
        }
        if strange > NAMED {
            let message = format!("{} more files of `{dir}` replace no template", strange - NAMED);
            let problem = Diagnostic::new("template-unknown", message).label(at, "in this folder");
            problems.push(problem.help("name a folder with only templates"));
        }
        if problems.is_empty() { Ok(templates) } else { Err(problems) }
    }

    /// The names and texts of the user's templates.
    pub fn replaced(&self) -> impl Iterator<Item = (&str, &str)> {
        self.texts.iter().map(|(name, text)| (name.as_str(), text.as_str()))
    }

    /// Notes which of them the user keeps private. `is_private` gets the path of each below their folder.
    pub(crate) fn classify(&mut self, is_private: impl Fn(&str) -> bool) {
        self.private = self.texts.keys().filter(|name| is_private(&format!("{name}.j2"))).cloned().collect();
    }

    /// Whether the user keeps a template private, or wrote a password into it. hacc's own lines have none.
    pub(super) fn is_private(&self, name: &str) -> bool {
        let Some((text, own)) = self.texts.get(name).zip(catalogue::find(name)) else { return false };
        let added: String = text.split_inclusive('\n').filter(|line| !own.text.contains(line.trim())).collect();
        self.private.iter().any(|private| private == name)
            || crate::redact::file_has_password(
                if own.text.starts_with("#!") { "script.sh" } else { name },
                added.as_bytes(),
            )
    }

    /// Fills a template; `span` is the declaration for which it is filled.
    pub(super) fn render(&self, name: &'static str, context: &Value, span: Span) -> Result<String, Diagnostic> {
        let text = self.engine.get_template(name).and_then(|template| template.render(context));
        let mut text = text.map_err(|error| self.report(name, &error, context, span))?;
        // hacc's own templates end like this; one of the user may not.
        if !text.is_empty() && !text.ends_with('\n') {
            text.push('\n');
        }
        Ok(text)
    }

    fn report(&self, name: &str, error: &minijinja::Error, variables: &Value, span: Span) -> Diagnostic {
        let detail = match error.kind() {
            // Not the engine's message: it contains the name, which may be the value of a secret.
            ErrorKind::TemplateNotFound => "a template cannot include, import or extend another one".to_owned(),
            kind => error.detail().map_or_else(|| kind.to_string(), str::to_owned),
        };
        let in_template = error.name().unwrap_or(name);
        if error.kind() == ErrorKind::OutOfFuel {
            let message = format!("template `{name}` takes more than {FUEL} steps for one file");
            let report = Diagnostic::new(ENDLESS, message);
            let report = match self.replaced.get(in_template) {
                Some(text) => {
                    let at = |offset: usize| (text.start + u32::try_from(offset).unwrap_or(0)).min(text.end);
                    match error.range() {
                        Some(range) => {
                            report.label(Span::new(at(range.start), at(range.end)), "the loop was still running here")
                        }
                        None => report.label(Span::new(text.start, text.start), "this template"),
                    }
                }
                None => report,
            };
            return report.label(span, "filled for this node").help("remove nested loops, or loops over a large range");
        }
        let report = Diagnostic::new("template-failed", format!("template `{name}` cannot be filled: {detail}"));
        match (self.replaced.get(in_template), error.range()) {
            (Some(text), Some(range)) => {
                let at = |offset: usize| text.start + u32::try_from(offset).unwrap_or(0);
                report
                    .label(Span::new(at(range.start).min(text.end), at(range.end).min(text.end)), "here")
                    .label(span, "for this node")
                    .help(how_to_fix("template", error, variables))
            }
            _ => report.label(span, "for this node"),
        }
    }
}

/// The help for a template that fails. It has only the names of the variables: their values may be secrets.
fn how_to_fix(what: &str, error: &minijinja::Error, variables: &Value) -> String {
    let mut names: Vec<String> = variables.try_iter().into_iter().flatten().map(|name| format!("`{name}`")).collect();
    names.sort();
    if names.is_empty() || error.kind() != ErrorKind::UndefinedError {
        format!("fix the {what}; its syntax is that of Jinja2")
    } else {
        format!("fix the {what}; its variables are {}", names.join(", "))
    }
}

/// Fills the runbook of a service, which `path` names. Its values are written as in README.txt.
pub(super) fn fill(path: &Spanned<String>, text: &str, variables: &Value) -> Result<String, Box<Diagnostic>> {
    const NAME: &str = "host/README.txt";
    let mut engine = engine();
    engine.set_loader(|_| Ok(None::<&str>));
    engine.set_fuel(Some(FUEL));
    let added = match crate::pieces::file(&path.value) {
        Some(own) => engine.add_template(NAME, own),
        None => add(&mut engine, NAME, text.to_owned()),
    };
    added.and_then(|()| engine.get_template(NAME)?.render(variables)).map_err(|error| {
        let detail = error.detail().map_or_else(|| error.kind().to_string(), str::to_owned);
        let place =
            error.line().map_or_else(|| "this runbook".to_owned(), |line| format!("in line {line} of this file"));
        let report = Diagnostic::new("template-failed", format!("`{}` cannot be filled: {detail}", path.value));
        let help = how_to_fix("runbook", &error, variables);
        Box::new(report.label(path.span, place).help(help))
    })
}

/// The engine with all of hacc's templates, to which those of the user are added.
fn engine() -> Environment<'static> {
    let mut environment = Environment::new();
    environment.set_undefined_behavior(UndefinedBehavior::Strict);
    // Without it, a release build does not name an undefined variable.
    environment.set_debug(true);
    environment.set_auto_escape_callback(|_| minijinja::AutoEscape::None);
    environment.set_formatter(write::write);
    environment.add_function("command", command::command);
    environment.add_global("owner_function", Value::from_object(write::Code(OWNER_FUNCTION.trim_end())));
    // Blocks on their own lines leave no empty lines.
    let syntax = SyntaxConfig::builder().trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true).build();
    // The builder refuses nothing but odd delimiters, and these are the usual ones.
    environment.set_syntax(syntax.unwrap_or_default());
    // Most topologies need few of them, so each is parsed at its first use.
    environment.set_loader(|name| Ok(find(name).map(|template| template.text)));
    environment
}

/// Parses a template with enough stack.
fn add(environment: &mut Environment<'static>, name: &str, text: String) -> Result<(), minijinja::Error> {
    let stack = (1 << 20) + text.len() * STACK;
    let parse = || environment.add_template_owned(name.to_owned(), text);
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(stack).spawn_scoped(scope, parse);
        thread.ok().and_then(|thread| thread.join().ok()).unwrap_or_else(|| {
            let detail = "the system has no memory or no thread left to parse it";
            Err(minijinja::Error::new(ErrorKind::SyntaxError, detail))
        })
    })
}

fn replaces_nothing(path: &Utf8Path, file: &str, at: Span) -> Diagnostic {
    let names = CATALOGUE.iter().map(|template| template.name);
    let near = closest(file.strip_suffix(".j2").unwrap_or(file), names);
    Diagnostic::new("template-unknown", format!("{path} does not replace a template")).label(at, "in this folder").help(
        match near {
            Some(near) => format!("did you mean `{near}.j2`?"),
            None => "give it the name of one of hacc's templates, with `.j2` at the end, or move it to another folder"
                .to_owned(),
        },
    )
}
