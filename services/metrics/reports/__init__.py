"""The follow-up report of a unit and year, and snapshots that freeze it."""
