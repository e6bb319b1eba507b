"""Unsubscribing: the key in a message lets its recipient read and change their choices."""
