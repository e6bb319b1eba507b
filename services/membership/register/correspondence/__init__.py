"""Looks up recipients and their e-mail addresses for the mail service."""
