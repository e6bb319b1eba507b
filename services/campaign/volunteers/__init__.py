"""What volunteers may do, and their numbers by week and year."""
