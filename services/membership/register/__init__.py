"""Keeping the register: joins, leaves, transfers, corrections, duplicates, lists and search."""
