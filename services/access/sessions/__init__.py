"""Sessions of signed-in members: their cookies, tokens and rate limits."""
