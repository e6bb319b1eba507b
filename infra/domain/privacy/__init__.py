"""Finds one person's data in all services, and keeps small groups out of statistics."""
