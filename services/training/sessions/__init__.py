"""Scheduled sessions of courses."""
