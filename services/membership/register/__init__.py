"""Imports rows from an external register by creating, comparing or updating members."""
