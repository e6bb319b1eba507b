"""The sessions of people who have signed in, and their tokens."""
