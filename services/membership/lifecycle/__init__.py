"""Joining, leaving, transfers and corrections, with their effects on other features."""
