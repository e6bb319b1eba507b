"""Petitions: a demand on a public page, and the people who sign it."""
