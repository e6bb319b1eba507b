"""Converts the rows of an uploaded table to validated values. Start at `reader`."""
