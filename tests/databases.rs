//! The files of databases that people wrote.
