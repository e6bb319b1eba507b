"""Exports, erases and re-encrypts personal data across all features."""
