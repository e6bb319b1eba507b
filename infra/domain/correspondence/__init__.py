"""The requests and responses of the RPC calls between the mail service and other services."""
