"""Applies changes in the member register, and exports a person's data."""
