"""The annual report of a unit, as a draft and as frozen copies."""
