"""Stored messages: their kinds, deliveries and retention."""
