"""Courses and their prerequisites."""
