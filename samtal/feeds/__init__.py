"""Commands that show events, mark a restore in an event feed, and recount the events."""
