"""A volunteer's evening at the doors: getting an area, visits, tallies and results."""
