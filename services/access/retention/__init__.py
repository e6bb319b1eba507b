"""Deletes what has expired."""
