//! `hacc lsp`, through its protocol: a small editor starts the real server.

mod capabilities;
mod editor;
mod findings;
mod typing;
