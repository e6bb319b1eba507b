"""Handles members who join, leave, move, or are merged or erased, and exports their data."""
