"""Yearly plans of activities ("wheels") that units follow over an electoral term."""
