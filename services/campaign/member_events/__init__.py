"""Applies joins, leaves, erasures and merges to every feature that refers to a member."""
