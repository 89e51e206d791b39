//! Machines that also have what is not the cluster's.
