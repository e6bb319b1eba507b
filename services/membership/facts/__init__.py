"""Counts what happens in each unit by day, such as conversations and activities."""
