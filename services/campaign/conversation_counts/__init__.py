"""Counts of conversations by campaign, topic and workplace."""
