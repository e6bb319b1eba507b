"""What a member does as the leader of a meeting."""
