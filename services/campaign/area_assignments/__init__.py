"""Assignments of areas to volunteers: how they begin, are released and expire."""
