"""Completed courses, and the digital introduction, which members mark as completed themselves.

The table `Completion` is in `obligations/records.py`, because the layers below this one read it.
"""
