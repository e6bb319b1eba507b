"""Volunteer permissions and limits, and weekly and yearly volunteer counts."""
