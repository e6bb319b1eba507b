"""Tests listing the commitments that a unit has not fulfilled yet."""
