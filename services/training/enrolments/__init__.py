"""Taking part in courses: seats, waiting lists, completions, grades and the introduction."""
