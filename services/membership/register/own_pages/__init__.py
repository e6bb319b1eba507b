"""Self-service for members: editing their details, taking volunteer tasks and leaving the party."""
