"""Shows the audit to chairs, and tells them when somebody reads much."""
