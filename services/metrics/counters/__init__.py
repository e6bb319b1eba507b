"""Counters of events by unit, measure and day."""
