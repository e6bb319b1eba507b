"""Training's records of members, built from membership's events."""
