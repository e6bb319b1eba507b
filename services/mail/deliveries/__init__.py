"""Deliveries: one for each message and recipient, with what became of it."""
