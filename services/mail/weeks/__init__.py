"""What a unit should do this week, for its overview and for Monday's mail."""
