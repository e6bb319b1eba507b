"""Links that grant access to a canvass or a consultation without signing in."""
