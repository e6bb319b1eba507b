"""Whom to call, the calls, and a new member's steps to a first task."""
