"""Snapshots that freeze the goals, for example for a party congress."""
