"""Imports units, the activity wheel, members and conversations from files."""
