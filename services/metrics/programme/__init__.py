"""Defines the reform programme's goals and how their status is determined."""
