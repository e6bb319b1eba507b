"""Starts the services in this process."""
