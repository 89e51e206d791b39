//! Compose projects: dependencies, replicas, start scripts.
