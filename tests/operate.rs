//! The commands that reach hosts, with mocks of ssh and Docker.
