"""Personal links that let members answer a consultation."""
