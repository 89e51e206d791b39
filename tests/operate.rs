//! The commands that reach hosts, with mocks of ssh and Docker.

mod preflight;
mod status;
mod waiting;
