use clap::ValueEnum;

use crate::check::check;
use crate::report;
use crate::source::SourceMap;
use crate::store::LockFile;
use crate::world::World;

use super::output::{self, Output};
use super::{Exit, Topology};

/// Draw a topology as a graph: for Graphviz, as a Mermaid flowchart or as an SVG picture.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    #[command(flatten)]
    pub(super) topology: Topology,
    /// The format of the drawing
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

/// The format of a drawing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For Graphviz
    #[default]
    Dot,
    /// A flowchart for wikis that support Mermaid
    Mermaid,
    /// A picture that needs no other program
    Svg,
}

pub(super) fn run(arguments: &Arguments, world: &dyn World, output: &Output) -> Exit {
    let mut sources = SourceMap::new();
    let path = &arguments.topology.file();
    let lock = LockFile::read(world, &mut sources, path);
    match lock.and_then(|lock| check(world, path, &lock.lock, &mut sources)) {
        Ok(checked) => {
            let (system, derived) = (&checked.system, &checked.derived);
            output::result(&match arguments.format {
                Format::Dot => report::dot(system, derived),
                Format::Mermaid => report::mermaid(system, derived),
                Format::Svg => report::svg(system, derived),
            });
            Exit::Fine
        }
        Err(errors) => {
            output.errors(&sources, &errors);
            Exit::Failed
        }
    }
}
