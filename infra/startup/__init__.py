"""Runs startup checks, then starts the services in this process."""
