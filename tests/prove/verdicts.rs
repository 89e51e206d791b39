//! Yes, no and unknown.
