use clap::ValueEnum;

use crate::check::Entry;
use crate::emit::templates::CATALOGUE;
use crate::lint::{self, rules};
use crate::report;
use crate::schema::{LANGUAGE, Schema, Topic, shown};

use super::{Exit, complete, output};

/// Explain a rule, or a word of a topology.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// A rule (`vrid-mismatch`), a node (`haproxy.listen`), a property (`rabbitmq.heartbeat`), or `language` for a list of all nodes;
    /// a template (`haproxy/haproxy.cfg.j2`) is printed as it is; without a name, all rules are listed
    #[arg(add = complete::topics())]
    name: Option<String>,
    /// How to print it
    #[arg(long, value_enum, default_value_t)]
    format: Form,
}

/// How rules and nodes are printed.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum Form {
    /// For people
    #[default]
    Text,
    /// The page of a rule, or of a node with everything that it can hold; of all rules a table
    Markdown,
    /// For programs
    Json,
}

pub(super) fn run(arguments: &Arguments) -> Exit {
    let Some(name) = &arguments.name else {
        let all = || rules::all().iter().map(|rule| Entry::of(rule)).collect::<Vec<_>>();
        output::result(&match arguments.format {
            Form::Text => report::rule_list(),
            Form::Markdown => report::rule_table(&all()),
            Form::Json => report::rules_json(&all()),
        });
        if matches!(arguments.format, Form::Text) {
            output::say("hacc: `hacc explain language` lists the nodes of a topology\n");
        }
        return Exit::Fine;
    };
    if let Some(rule) = lint::rule(name) {
        match arguments.format {
            Form::Text => output::result(&report::explain(rule)),
            Form::Markdown => output::result(rule.page),
            Form::Json => output::result(&report::rules_json(&[Entry::of(rule)])),
        }
        return Exit::Fine;
    }
    if let Some(name) = name.strip_suffix(".j2") {
        return template(name);
    }
    let (head, below) = name.split_at(name.find('.').unwrap_or(name.len()));
    let piece = Schema::of_standard_piece(head);
    let schema = piece.as_ref().unwrap_or(Schema::builtin());
    let all = name == LANGUAGE;
    let topic = if piece.is_some() { format!("use{below}") } else { name.clone() };
    let topics = if all { schema.pages().flatten().map(Topic::Node).collect() } else { schema.topics(&topic) };
    if topics.is_empty() {
        let near: Vec<String> =
            (lint::similar_rule(name).map(str::to_owned).into_iter().chain(schema.near_topic(name)))
                .map(|near| format!("`{near}`"))
                .collect();
        let hint = if near.is_empty() {
            "`hacc explain` lists the rules, `hacc explain language` the nodes; other errors have no page".to_owned()
        } else {
            format!("did you mean {}?", near.join(" or "))
        };
        output::say(&format!("hacc: there is no rule, node or property {}; {hint}\n", shown(name)));
        return Exit::Failed;
    }
    output::result(&match arguments.format {
        Form::Text if all => report::language_list(),
        Form::Text if piece.is_some() && below.is_empty() => report::piece_text(schema, head),
        Form::Text => report::language_text(schema, piece.is_some().then_some(head), &topics),
        Form::Markdown if all => report::language_index(),
        Form::Markdown => report::language_markdown(schema, &topics),
        Form::Json => report::language_json(schema, &topics),
    });
    Exit::Fine
}

/// Prints the text of a template: an installed hacc comes without their files.
fn template(name: &str) -> Exit {
    let Some(template) = CATALOGUE.iter().find(|template| template.name == name) else {
        let names: Vec<_> = CATALOGUE.iter().map(|template| format!("  {}.j2", template.name)).collect();
        output::say(&format!(
            "hacc: there is no template {}; write one of these:\n{}\n",
            shown(name),
            names.join("\n")
        ));
        return Exit::Failed;
    };
    output::result(template.text);
    Exit::Fine
}
