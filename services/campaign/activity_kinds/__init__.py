"""The party-wide list of activity kinds."""
