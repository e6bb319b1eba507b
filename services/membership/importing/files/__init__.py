"""Reads a file, and converts its rows to requests."""
