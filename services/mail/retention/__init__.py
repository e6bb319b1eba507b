"""Retention: deletes old messages and their deliveries."""
