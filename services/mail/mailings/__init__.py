"""Mailings and invitations that officers send, and their results."""
