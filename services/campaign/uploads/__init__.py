"""Reads the table in an uploaded address list or file of election results, for the page to map."""
