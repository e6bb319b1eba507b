"""Activities that repeat. Each date is an activity of its own."""
