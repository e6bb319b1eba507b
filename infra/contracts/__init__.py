"""What services say to each other: their internal calls, and which events are public."""
