"""Counts events such as conversations and activities, by unit and day."""
