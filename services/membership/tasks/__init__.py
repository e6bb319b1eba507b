"""Local tasks, the members willing to take them, and nominations."""
