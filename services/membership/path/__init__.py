"""Counts the path from curious to active, and how many new members stay."""
