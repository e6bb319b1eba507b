"""The calls by which mail asks the other services for current facts."""
