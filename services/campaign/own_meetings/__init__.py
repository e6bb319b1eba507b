"""The meetings near a member who has signed in, their sign-ups, and their calendar."""
