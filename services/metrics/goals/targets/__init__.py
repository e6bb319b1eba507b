"""Targets and baselines. A unit gets a target from its parent, and may also set one for itself."""
