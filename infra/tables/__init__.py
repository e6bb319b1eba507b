"""Reads tables from CSV and spreadsheet files, and repairs what spreadsheets do to values."""
