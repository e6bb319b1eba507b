"""Other systems that call Samtal, and the OAuth 2 endpoint that gives them tokens."""
