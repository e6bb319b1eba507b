"""Posts, volunteer tasks and nominations."""
