//! Changes that move or leave data.
