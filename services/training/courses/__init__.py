"""Courses and their sessions, study plans, and which courses each branch has nearby."""
