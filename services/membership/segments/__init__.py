"""Counts members by segment: young, active in a union, or sharing an interest."""
