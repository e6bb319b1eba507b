"""The wheel: a plan of activities for units over a term."""
