"""Imports members, conversations and course completions from files."""
