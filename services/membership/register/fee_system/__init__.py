"""Tracks the new members and the changes that the party's fee system does not know about yet."""
