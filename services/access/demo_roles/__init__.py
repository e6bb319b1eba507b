"""Access for everyone who tries the demo on their own computer."""
