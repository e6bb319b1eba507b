"""Business rules and party data that several services share."""
