//! Each directive against the table of nginx's own: name, context, arguments, repetition (`ngx_conf_handler`).

use rustc_hash::FxHashMap;

use super::arguments::mismatch;
use super::outline::Block;
use super::{Checks, Found, either, place, repeated};
use crate::diagnostic::Diagnostic;
use crate::readers::among;
use crate::readers::nginx::{Directive, Word};
use crate::readers::problems::{clip, error};
use crate::releases::nginx::{self, Contexts, Syntax};
use crate::suggest::{closest_within, is_one_step};

/// What the main file of the official image sets in `http`.
const SET_BY_IMAGE: &str = "default_type keepalive_timeout sendfile";

/// Unknown names of one configuration that are compared with all directives.
const MAX_UNKNOWN: usize = 200;

impl<'f> Checks<'_, 'f> {
    pub(super) fn syntax(&self, found: &mut Found) {
        let mut near = FxHashMap::default();
        for block in &self.outline.blocks {
            let mut misplaced: Option<Diagnostic> = None;
            let mut is_certain = self.setup.is_literal;
            for line in block.lines.iter().copied() {
                let forms = nginx::directive(line.name());
                let fitting = || forms.iter().filter(|form| form.contexts.common(block.contexts).is_some());
                if let Some(problem) = odd_space(line, forms) {
                    found.refuse(problem);
                } else if forms.is_empty() {
                    self.unknown(line, &mut near, found);
                } else if fitting().next().is_none() {
                    // The context of the top level of a file depends on who includes it.
                    is_certain |= line.parent().is_some();
                    // A wrong mount or brace misplaces many directives at once.
                    misplaced = Some(match misplaced {
                        None => wrong_context(block, line, forms),
                        Some(problem) if problem.labels.len() < 6 => problem.label(place(line), "not allowed either"),
                        Some(problem) => problem,
                    });
                } else if let Some(form) = fitting().find(|form| self.malformed(line, form).is_none()) {
                    found.refuse(self.other_release(line, form).or_else(|| self.second(block, line, form)));
                    if let Some(problem) = no_semicolon(line) {
                        found.ignore(
                            problem.note("nginx takes the next directive as more arguments, and does not apply it"),
                        );
                    }
                } else if !block.is_loose() {
                    found.refuse(no_semicolon(line).or_else(|| self.malformed(line, fitting().next()?)));
                }
            }
            if let Some(problem) = misplaced {
                found.refuse_if(is_certain, problem);
            }
        }
    }

    /// Modules can add any directive, so only a near miss, or a word that is no name at all, is reported.
    fn unknown(&self, line: Directive<'f>, near: &mut FxHashMap<&'f str, Option<&'static str>>, found: &mut Found) {
        let name = line.name();
        if line.words().next().is_none_or(Word::is_placeholder) || near.len() > MAX_UNKNOWN {
            return;
        }
        let meant = *near.entry(name).or_insert_with(|| {
            closest_within(name, nginx::directives(), 2).filter(|_| !nginx::has_name("module", name))
        });
        let next =
            line.arg(0).map(Word::content).filter(|next| line.parent().is_some() || !nginx::directive(next).is_empty());
        if let Some(meant) = meant {
            let problem = error(format!("nginx has no directive `{}`", clip(name)))
                .label(place(line), "unknown")
                .help(format!("did you mean `{meant}`?"));
            found.refuse_if(self.is_stock || is_one_step(name, meant), problem);
        } else if name.starts_with("//")
            || self.is_stock
                && self.setup.is_literal
                && name.contains(|c: char| c.is_uppercase() || "/:.-=".contains(c))
            || next.is_some() && !name.is_empty() && !name.contains(char::is_alphabetic)
        {
            let problem = error("this line does not begin with a directive").label(place(line), "unknown");
            found.refuse(problem.help("correct or remove this word; a comment begins with `#`"));
        }
    }

    fn malformed(&self, line: Directive<'_>, form: &Syntax) -> Option<Diagnostic> {
        let (name, count) = (line.name(), line.args().count());
        let problem = |message: String, label: &str| error(message).label(place(line), label);
        if form.has_block != line.block().is_some() {
            let (what, end) = if form.has_block { ("needs a", "{ … }") } else { ("takes no", ";") };
            let help = format!("end it with `{end}`, or move it to the block to which it belongs");
            return Some(problem(format!("`{name}` {what} block here"), "wrong form").help(help));
        }
        let is_open = |word: Word<'_>| word.is_placeholder() && !self.setup.is_literal;
        if !form.count.contains(&count) && !line.args().any(is_open) {
            let wanted = match (*form.count.start(), *form.count.end()) {
                (least, usize::MAX) => format!("at least {least}"),
                (least, most) if least == most => least.to_string(),
                (least, most) => format!("{least} to {most}"),
            };
            let label = format!("has {count}, and takes {wanted}");
            return Some(problem(format!("`{name}` has a wrong number of arguments"), &label).help(
                if count < *form.count.start() {
                    "add the missing value"
                } else {
                    "remove what is too much, or put a value with spaces in quotes"
                },
            ));
        }
        let patterns = form.patterns.split(' ').chain(form.patterns.rsplit(' ').take(1).cycle());
        let mut known = line.args().zip(patterns).take_while(|(word, _)| !is_open(*word));
        known.find_map(|(word, pattern)| {
            // Only these directives with a pattern replace variables.
            let takes_variables = name.ends_with("_pass") || name == "return";
            let wrong = mismatch(pattern, &word.value())
                .filter(|_| !word.is_dynamic() || self.setup.is_literal && !takes_variables)
                .filter(|wrong| self.is_stock || !wrong.may_be_foreign)?;
            Some(error(format!("`{name}` does not take this value")).label(word.span(), "invalid").help(wrong.help))
        })
    }

    fn other_release(&self, line: Directive<'_>, form: &Syntax) -> Option<Diagnostic> {
        let release = self.setup.release.filter(|_| self.is_stock)?;
        let (label, help) = match (form.since, form.until) {
            (Some(since), _) if release.value < since => (format!("new in {since}"), "use a newer image, or remove it"),
            (_, Some(until)) if release.value >= until => (
                format!("removed in {until}"),
                if line.is("ssl") { "remove it, and write `listen 443 ssl;`" } else { "remove it" },
            ),
            _ => return None,
        };
        let problem = error(format!("nginx {} has no directive `{}` here", release.value, line.name()));
        Some(problem.label(place(line), label).label(release.span, "this release").help(help))
    }

    /// The second one of a directive that a block may have once.
    fn second(&self, block: &Block<'f>, line: Directive<'f>, form: &Syntax) -> Option<Diagnostic> {
        let name = line.name();
        if !form.is_single || block.is_loose() {
            return None;
        }
        let twice = || error(format!("`{name}` is set twice")).label(place(line), "set here");
        if block.is_of_image() && among(SET_BY_IMAGE, name) {
            return Some(twice().help("move it into `server`: the nginx.conf of the image sets it in `http`"));
        }
        let mut globals = self.setup.globals.iter().filter(|_| block.contexts == Contexts::MAIN);
        if let Some(global) = globals.find(|global| global.value == name) {
            return Some(
                twice().label(global.span, "starts nginx with it, after `-g`").help("remove it from the file"),
            );
        }
        match (block.all(name), block.first("root")) {
            ([first, second, ..], _) if second.span() == line.span() => {
                Some(repeated(&format!("`{name}`"), place(*first), place(line)))
            }
            (_, Some(root)) if name == "alias" => Some(repeated("the folder of a location", place(root), place(line))),
            _ => None,
        }
    }
}

fn wrong_context(block: &Block<'_>, line: Directive<'_>, forms: &[Syntax]) -> Diagnostic {
    let allowed = |contexts| forms.iter().any(|form| form.contexts.common(contexts).is_some());
    let is_included = line.parent().is_none() && block.contexts == Contexts::HTTP;
    let help = if is_included && allowed(Contexts::MAIN) {
        "nginx includes this file in `http`: use it as /etc/nginx/nginx.conf, or keep only what belongs in `http`"
            .into()
    } else if block.contexts == Contexts::MAIN && allowed(Contexts::HTTP) && block.first("http").is_none() {
        "put it into `http { … }` or `stream { … }`; a file with only sites belongs in /etc/nginx/conf.d/".into()
    } else {
        format!("move it to {}", either(forms.iter().flat_map(|form| form.contexts.names())))
    };
    error(format!("`{}` is not allowed in {}", line.name(), either(block.contexts.names())))
        .label(place(line), "not allowed here")
        .help(help)
}

/// An argument that begins a line and is the name of a directive.
fn no_semicolon(line: Directive<'_>) -> Option<Diagnostic> {
    let is_directive = |word: Word<'_>| !word.is_quoted() && !nginx::directive(word.raw()).is_empty();
    let (last, next) = line.words().zip(line.args()).find(|(_, next)| next.begins_line() && is_directive(*next))?;
    // In a list with one value on each line, a value can look like a directive.
    if line.args().filter(|word| word.begins_line()).count() > 1 || next.raw() == "timeout" || next.raw() == "gzip" {
        return None;
    }
    let problem =
        error(format!("the directive `{}` has no `;`", line.name())).label(last.span(), "it is missing after this");
    Some(problem.label(next.span(), "this is read as a part of the directive").help("end the line with `;`"))
}

/// A space that is not ASCII, as text from a web page has it, where it makes the directive invalid.
fn odd_space(line: Directive<'_>, forms: &[Syntax]) -> Option<Diagnostic> {
    let is_odd = |c: char| !c.is_ascii() && (c.is_whitespace() || c == '\u{200B}');
    let word = line.words().find(|word| !word.is_quoted() && word.raw().contains(is_odd))?;
    let is_text = forms.iter().any(|form| form.patterns == "*" && form.count.contains(&line.args().count()));
    (!is_text).then(|| {
        error("this line has a no-break space or another invisible character")
            .label(word.span(), "nginx reads it as a part of this word")
            .help("replace it with an ordinary space")
    })
}
