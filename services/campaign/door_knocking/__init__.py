"""Door-knocking: handing out areas to volunteers, and logging and summing their results."""
