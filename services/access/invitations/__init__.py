"""Invitations that let a post holder register a first passkey."""
