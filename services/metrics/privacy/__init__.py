"""Gives membership everything that is stored about a person."""
