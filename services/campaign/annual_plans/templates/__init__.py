"""Activity templates, with their versions and reviews."""
