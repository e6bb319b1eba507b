"""Looks up a member's unit, and whether the member left, was erased or was merged."""
