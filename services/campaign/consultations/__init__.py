"""Consultations: questions put to the members, and their answers."""
