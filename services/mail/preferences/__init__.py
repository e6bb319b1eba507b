"""Which mail and calls each person accepts, and the limit on fee reminders."""
