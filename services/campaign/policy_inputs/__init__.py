"""Policy proposals and opinions that units submit to the party."""
