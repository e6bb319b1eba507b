"""Applies joins, leaves, transfers, merges and erasures to all other features."""
