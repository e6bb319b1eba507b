"""Campaigns and their progress."""
