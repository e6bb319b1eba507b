"""Follows merges and erasures of members, and prospects who join."""
