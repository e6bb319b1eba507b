"""Invitations, with which the holder of a post registers a first passkey."""
