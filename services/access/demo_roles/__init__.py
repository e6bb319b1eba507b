"""Lets users try each role when they run the demo on their own computer."""
