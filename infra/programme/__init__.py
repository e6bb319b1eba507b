"""The programme: an organisation's units, roles and goals, which are read from a folder."""
