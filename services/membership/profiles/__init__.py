"""What a person's page shows of a member or prospect, by the scopes of the reader."""
