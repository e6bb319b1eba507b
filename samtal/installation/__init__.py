"""Prepares an installation, upgrades its databases, and starts its services."""
