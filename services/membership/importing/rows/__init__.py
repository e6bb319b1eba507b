"""Matches each row to a member, and creates or updates that member. Start at `pipeline`."""
