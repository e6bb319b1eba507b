"""Activities of the units, with their kinds, sign-ups and attendance."""
