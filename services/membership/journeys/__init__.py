"""Tracks a new member's progress from joining to their first task."""
