"""What the mail service asks about people: who is on a list, and their addresses."""
