"""Areas for door-knocking: their borders, doors, rounds and assignments."""
