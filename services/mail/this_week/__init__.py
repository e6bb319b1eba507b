"""A unit's three things to do this week, for its overview and for Monday's mail."""
