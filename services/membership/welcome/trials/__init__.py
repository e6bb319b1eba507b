"""Randomised trials of two ways to welcome new members."""
