"""Random fault histories, in the manner of Jepsen: docs/internals/histories.md."""
