//! Hand-written HAProxy and nginx: which servers they use, and what is not understood.
