"""Commands that record a database restore in a feed, and rebuild the statistics."""
