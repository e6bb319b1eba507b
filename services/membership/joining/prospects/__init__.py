"""Prospects: people who agreed to be contacted about joining."""
