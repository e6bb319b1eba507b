"""Reads an uploaded spreadsheet, and converts its rows to API requests."""
