"""Links that grant access without sign-in: to an evening at the doors, or a consultation."""
