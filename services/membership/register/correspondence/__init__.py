"""Looks up recipients and their e-mail addresses for the mail and access services."""
