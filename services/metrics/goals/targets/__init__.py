"""Targets and baselines. The parent sets a unit's target, and the unit may add a local one."""
