"""The messages that follow from events and from the calendar."""
