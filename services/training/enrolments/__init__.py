"""Taking part in courses: seats, waiting lists, completions and the introduction."""
