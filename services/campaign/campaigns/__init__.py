"""Campaigns with their goals, the party's topics, and guides to roles and methods."""
