"""The requests and responses of the calls that mail makes to the other services."""
