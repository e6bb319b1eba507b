"""The small framework on top of nameko that all services share. See infra/README.md."""
