"""What a member does as the leader of an activity."""
