"""Hands out free areas to volunteers, lists a volunteer's areas and takes them back."""
