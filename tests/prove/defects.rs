//! Errors of `hacc lint` rule out "yes".
