"""What mail and access ask about people: who is on a list, and their addresses."""
