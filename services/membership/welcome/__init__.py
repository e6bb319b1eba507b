"""Welcoming new members: call lists, phone calls, mentors, and the steps to a first task."""
