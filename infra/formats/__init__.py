"""Reads and writes JSON, CSV and iCalendar."""
