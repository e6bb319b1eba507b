"""Guides that explain roles, campaign methods and the online introduction for members."""
