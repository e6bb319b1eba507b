"""The phones that have opened an evening's link, and their tokens."""
