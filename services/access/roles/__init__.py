"""The holders of roles, and the scopes that each role grants."""
