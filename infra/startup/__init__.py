"""Checks the machine and the data, then starts a process that hosts services."""
