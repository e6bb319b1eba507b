"""Time series of goals, and peer comparisons between units."""
