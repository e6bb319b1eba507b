"""Starts a process that hosts services."""
