//! What shells and terminals need: help, completions, manual pages, `hacc watch`, and an answer to Ctrl-C.

mod complete;
mod help;
mod interrupt;
mod tasks;
mod watch;
