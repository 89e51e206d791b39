//! Reads the texts of `native` nodes.
