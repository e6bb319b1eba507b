"""The names of activities' leaders, and of the people on their attendance sheets."""
