"""Phone calls to members, their answers, and the members whose fee is about to expire."""
