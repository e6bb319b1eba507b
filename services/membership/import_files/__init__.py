"""Turns the rows of a file into requests, for uploads and for `samtal import`."""
