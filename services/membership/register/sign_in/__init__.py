"""Tells the access service who is signing in."""
