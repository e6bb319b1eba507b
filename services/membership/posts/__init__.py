"""Posts, volunteer tasks, mentors and nominations."""
