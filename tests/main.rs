//! The integration tests, in one program: each further one would link the whole library again.
//!
//! `Cargo.toml` names the three that stand alone, and why.

mod ansible;
mod availability;
mod beside;
mod broken;
mod build;
mod catalogue;
mod common;
mod databases;
mod dependencies;
mod derive;
mod diff;
mod diff_model;
mod docs;
mod engine;
mod folders;
mod generated;
mod graph;
mod import;
mod kubernetes;
mod lab;
mod language;
mod lint;
mod lsp;
mod native;
mod nginx;
mod notes;
mod operate;
mod partial;
mod prove;
mod reference;
mod report;
mod revision;
mod secret;
mod shell;
mod snapshots;
mod syntax;
mod vrrp;

/// As in the program, whose threads free each other's memory.
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
