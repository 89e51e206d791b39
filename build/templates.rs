//! Turns a template into the instructions of the engine, as Rust: see `src/plan/templates/compiled.rs`.

use minijinja::machinery::{Instruction, get_compiled_template};
use minijinja::value::ValueKind;
use minijinja::{Environment, Value};

/// The code of a list of operations, or why the template has none.
pub fn compile(name: &str, text: &str) -> Result<String, String> {
    let mut environment = Environment::new();
    environment.set_syntax(crate::syntax::syntax());
    let template = environment.template_from_named_str(name, text).map_err(|error| error.to_string())?;
    let instructions = &get_compiled_template(&template).instructions;
    let operation = |instruction: &Instruction<'_>| match instruction {
        Instruction::LoadConst(value) => Ok(format!("Operation::Load({}),\n", constant(value)?)),
        Instruction::BeginCapture(_) | Instruction::CompareAndPreserve(_) | Instruction::CallBlock(_) => {
            Err("hacc's own templates cannot have blocks of `set`, `filter` or `block`, or chains of comparisons"
                .to_owned())
        }
        other => Ok(format!("Operation::Plain(Instruction::{other:?}),\n")),
    };
    let lines: Result<String, String> = (0..).map_while(|n| instructions.get(n)).map(operation).collect();
    Ok(format!("&[\n{}]\n", lines?))
}

fn constant(value: &Value) -> Result<String, String> {
    match (value.kind(), value.as_str(), value.as_i64()) {
        (ValueKind::String, Some(text), _) => Ok(format!("Constant::Text({text:?})")),
        (ValueKind::Number, _, Some(number)) if value.is_integer() => Ok(format!("Constant::Number({number})")),
        (ValueKind::Bool, ..) => Ok(format!("Constant::Bool({})", value.is_true())),
        _ => Err(format!(
            "hacc's own templates cannot have the constant {value:?}: only texts, whole numbers, true and false"
        )),
    }
}
