"""Sending events to connected systems over HTTP."""
