"""Sign-ups to activities, by officers, by members themselves and by guests."""
