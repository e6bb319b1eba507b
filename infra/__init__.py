"""Shared infrastructure of all services. The party's shared rules are in `organisation`."""
