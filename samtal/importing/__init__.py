"""Imports units, the yearly activity plan, members and conversations from files."""
