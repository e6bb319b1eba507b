"""Each service's copy of the units, roles and members, which events keep up to date."""
