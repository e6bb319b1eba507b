"""People's choices of mail and calls, and unsubscribe links."""
