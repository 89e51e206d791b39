use lsp_server::Connection;

use crate::lsp::serve;
use crate::world::Disk;

use super::Exit;
use super::output;

/// Run the language server for an editor: findings while you type, fixes, explanations
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Use standard input and output, as it always does: some editors add this
    #[arg(long)]
    stdio: bool,
}

pub(super) fn run(_: &Arguments) -> Exit {
    let (connection, threads) = Connection::stdio();
    let served = serve(&Disk, &connection);
    // The threads end when nothing can be sent to them.
    drop(connection);
    let ended = threads.join();
    match (served, ended) {
        (Err(error), _) => {
            output::say(&format!("hacc: {error}\n"));
            Exit::Failed
        }
        (Ok(_), Err(error)) => {
            output::say(&format!("hacc: {error}\n"));
            Exit::Failed
        }
        (Ok(true), Ok(())) => Exit::Fine,
        (Ok(false), Ok(())) => Exit::Findings,
    }
}
