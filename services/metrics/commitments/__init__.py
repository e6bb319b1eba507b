"""A unit's open commitments."""
