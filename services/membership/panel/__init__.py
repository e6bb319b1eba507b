"""The member panel: an anonymous survey of a random sample of members."""
