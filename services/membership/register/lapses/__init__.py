"""Memberships that have lapsed because the fee was not paid: counting them, and ending them."""
