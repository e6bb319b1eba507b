"""The holders of posts, and the scopes that each post grants."""
