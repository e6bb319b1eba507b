"""The public form on which people register their interest in the party."""
