"""Messages: what is said, and to which audience."""
