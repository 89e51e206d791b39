//! hacc's own templates, parsed when hacc is compiled: at each start, that would be a quarter of a small build.
//!
//! The engine promises no stable form of its instructions, so its version is fixed. With another one, the compiler or the test below shows
//! what to change.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use minijinja::machinery::{Instruction, Instructions, eval, make_string_output};
use minijinja::{AutoEscape, Environment, Error, ErrorKind, Value};

use super::{CATALOGUE, Template, catalogue, engine, write};

/// An instruction of the engine, in a form that a table can hold.
pub(super) enum Operation {
    Plain(Instruction<'static>),
    Load(Constant),
}

/// A literal of a template.
pub(super) enum Constant {
    Text(&'static str),
    Number(i64),
    #[allow(dead_code)] // a template may have it
    Bool(bool),
}

/// A template with more operations is kept once it is loaded. The engine reserves 12 KiB for each loaded template, and the first use of
/// that memory takes longer than to load a short one many times.
const SHORT: usize = 100;

/// The instructions of the template at this place of the catalogue, if they are kept.
fn kept(n: usize) -> Option<&'static Instructions<'static>> {
    static KEPT: [OnceLock<Instructions<'static>>; CATALOGUE.len()] = [const { OnceLock::new() }; CATALOGUE.len()];
    (CATALOGUE[n].operations.len() > SHORT).then(|| KEPT[n].get_or_init(|| instructions(&CATALOGUE[n])))
}

/// Loads the long templates ahead of their first use.
pub(in crate::plan) fn preload() {
    for n in 0..CATALOGUE.len() {
        kept(n);
    }
}

/// Fills one of hacc's own templates.
pub(super) fn render(name: &str, context: &Value) -> Result<String, Error> {
    static ENGINES: [OnceLock<Environment<'static>>; CATALOGUE.len()] = [const { OnceLock::new() }; CATALOGUE.len()];
    let n = catalogue::position(name).ok_or(ErrorKind::TemplateNotFound)?;
    let template = &CATALOGUE[n];
    let environment = ENGINES[n].get_or_init(|| {
        let mut environment = engine();
        environment.set_formatter(|out, _, value| write::write_in(template.grammar, out, value));
        environment
    });
    let mut short = None;
    let instructions = kept(n).unwrap_or_else(|| short.insert(instructions(template)));
    let mut text = String::with_capacity(template.text.len());
    let blocks = BTreeMap::new();
    eval(environment, instructions, context.clone(), &blocks, &mut make_string_output(&mut text), AutoEscape::None)?;
    Ok(text)
}

fn instructions(template: &Template) -> Instructions<'static> {
    let mut instructions = Instructions::new(template.name, template.text);
    for operation in template.operations {
        instructions.add(match operation {
            Operation::Plain(instruction) => instruction.clone(),
            Operation::Load(Constant::Text(text)) => Instruction::LoadConst((*text).into()),
            Operation::Load(Constant::Number(number)) => Instruction::LoadConst((*number).into()),
            Operation::Load(Constant::Bool(flag)) => Instruction::LoadConst((*flag).into()),
        });
    }
    instructions
}

#[cfg(test)]
mod tests {
    use minijinja::machinery::get_compiled_template;

    use super::*;

    #[test]
    fn the_instructions_are_those_that_the_engine_reads() {
        let listed =
            |all: &Instructions<'_>| (0..).map_while(|n| Some(format!("{:?}", all.get(n)?))).collect::<Vec<_>>();
        let environment = super::super::with_catalogue();
        for template in CATALOGUE {
            let parsed = environment.get_template(template.name).unwrap();
            assert_eq!(
                listed(&instructions(template)),
                listed(&get_compiled_template(&parsed).instructions),
                "{}",
                template.name
            );
        }
    }
}
