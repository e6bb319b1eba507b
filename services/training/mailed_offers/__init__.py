"""Counts the invitations that mail has sent as training offers."""
