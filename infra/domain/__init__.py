"""The concepts of a political party that several services share. See infra/README.md."""
