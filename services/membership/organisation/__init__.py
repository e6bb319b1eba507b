"""The units, their commitments, and support for the weak ones."""
