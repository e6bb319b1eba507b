"""Protects personal data with encryption, blind indexes, scopes and an access log."""
