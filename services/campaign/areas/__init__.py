"""Areas for door-knocking: their borders, households, rounds and assignments."""
