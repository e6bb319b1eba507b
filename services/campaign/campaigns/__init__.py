"""Campaigns and their goals."""
