"""One history of a member or prospect, from all services."""
