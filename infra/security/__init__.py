"""Tokens and their scopes, keys, encryption, safe origins and small-cell suppression."""
