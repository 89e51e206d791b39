//! What shells and terminals need: completions, manual pages, `hacc watch`, and an answer to Ctrl-C.

mod complete;
mod interrupt;
mod watch;
