"""Gives membership a person's history, and everything that is stored about them."""
