"""Browser sessions, and the short-lived tokens that browsers use to call the services."""
