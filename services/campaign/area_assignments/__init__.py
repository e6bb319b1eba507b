"""Assigning areas to volunteers, and releasing or expiring those assignments."""
