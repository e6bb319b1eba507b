"""Tracks which members hold officer posts, using events from the membership service."""
