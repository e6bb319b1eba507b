"""The member record: its fields, identity indexes, lists and updates."""
