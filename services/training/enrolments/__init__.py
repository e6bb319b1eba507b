"""Taking part in courses: seats, waiting lists and invitations."""
