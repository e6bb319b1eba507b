"""Household visits, reported individually or as daily tallies."""
