"""Infrastructure shared by all services.

`domain` has the party's concepts, and the rest is the technical base. See infra/README.md.
"""
