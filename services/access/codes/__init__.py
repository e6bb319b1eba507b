"""Signing in with a mailed code."""
