"""Obligations to offer training to members, and their deadlines."""
