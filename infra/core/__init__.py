"""Errors, ids and chunking, which every other package may use."""
