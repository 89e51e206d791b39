//! Files that Ansible and scripts write.
