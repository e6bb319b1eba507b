"""Suggests what a unit should do this week, for its overview page and its officers' Monday mail."""
