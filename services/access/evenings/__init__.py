"""Members who join an evening at the doors from their own page, without its link."""
