"""Proposals from members, meetings and the doors, and the outcome that a unit gives each."""
