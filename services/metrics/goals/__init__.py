"""The programme's goals, their targets and statuses, and the goal board."""
