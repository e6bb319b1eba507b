"""Answers the mail and access services: who is on a list, and what their e-mail addresses are."""
