"""Whom to call, the calls, mentors, and a new member's steps to a first task."""
