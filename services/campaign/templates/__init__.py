"""Activity templates and their reviews."""
