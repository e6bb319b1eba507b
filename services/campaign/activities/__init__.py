"""Meetings and other activities, with their series, sign-ups and attendance."""
