"""What all ways of signing in share: cookies, and limits on attempts."""
