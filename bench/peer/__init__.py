"""Implementations in other frameworks, for comparison with Samtal.

Each follows its framework's documentation.
"""
