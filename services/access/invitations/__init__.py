"""Invitations that let an officer register a first passkey."""
