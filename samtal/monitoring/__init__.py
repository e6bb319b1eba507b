"""Watches a running installation, and reads its logs."""
