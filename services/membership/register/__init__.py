"""Rows of another register: created as members, compared with them, or applied to them."""
