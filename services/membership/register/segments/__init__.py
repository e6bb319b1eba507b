"""Daily counts of young members and union members."""
