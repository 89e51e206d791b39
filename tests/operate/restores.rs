//! Restores that fail.
