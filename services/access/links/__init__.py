"""Invitation links that grant a role in a unit."""
