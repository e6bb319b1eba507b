"""Handles members' departures, erasures and merges, and exports a person's data."""
