"""Phone calls to members, and their answers."""
