"""Areas for door-knocking: their borders, their doors, and their assignment to volunteers."""
