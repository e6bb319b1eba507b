"""Exports the personal data that the metrics service stores about a person."""
