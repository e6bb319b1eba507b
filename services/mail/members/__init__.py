"""Applies merges and erasures, and exports a person's data."""
