"""Finds members and prospects by name, telephone number, e-mail address or personal number."""
