//! Passwords within the texts of `native` nodes.
