"""Tracks the holders of posts that grant access, using membership events."""
