"""Door-knocking during a canvass: handing out areas, and logging visits, tallies and results."""
