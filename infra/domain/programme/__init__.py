"""What a congress decides: the organisation, its posts and its goals, read from a folder."""
