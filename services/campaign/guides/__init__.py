"""Guides that explain roles and campaign methods."""
