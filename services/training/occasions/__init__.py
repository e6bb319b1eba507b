"""What mail asks about course sessions."""
