"""Areas on the map, with doors to knock on. `area_assignments` says who has them."""
