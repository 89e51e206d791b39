//! The commands that reach hosts, with mocks of ssh and Docker.

mod absent;
mod apply;
mod backups;
mod brokers;
mod configure;
mod daily;
mod data;
mod databases;
mod firewall;
mod hosts;
mod image;
mod init;
mod observed;
mod own_database;
mod owners;
mod preflight;
mod probes;
mod recovery;
mod registry;
mod restores;
mod revoked;
mod stages;
mod status;
mod tasks;
mod waiting;
