"""The party's units, their commitments, and support for the units that need it."""
