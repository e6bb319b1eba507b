"""Areas for door-knocking, with their households, rounds and assignments."""
