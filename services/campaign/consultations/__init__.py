"""Questions put to the members, with their answers and results."""
