"""Mailings and invitations: what officers send, and what became of it."""
