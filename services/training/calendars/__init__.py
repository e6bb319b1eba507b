"""Personal calendars of the course sessions that a member is enrolled in."""
