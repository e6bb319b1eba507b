"""Finds units that need support, and records the support agreed with them."""
