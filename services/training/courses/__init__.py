"""Courses, their sessions, units' study plans, and which courses are held near each branch."""
