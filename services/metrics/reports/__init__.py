"""The annual report of a unit."""
