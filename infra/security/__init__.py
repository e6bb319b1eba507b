"""Tokens and their scopes, encryption, and checks of who may call."""
