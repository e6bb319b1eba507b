"""Finds and merges members who may be the same person."""
