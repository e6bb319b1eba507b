"""Phone calls to members whose fee is about to expire, and their answers."""
