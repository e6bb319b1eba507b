"""Map areas for door-knocking. See `area_assignments` for their assignment to volunteers."""
