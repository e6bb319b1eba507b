"""The commitments that a unit has not fulfilled yet."""
