"""Checks the party's programme, prints its goals, and opens its training obligations."""
