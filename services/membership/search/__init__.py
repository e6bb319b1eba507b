"""Searches members and prospects by name, phone, e-mail address or personal number."""
