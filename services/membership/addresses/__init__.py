"""Changes of e-mail addresses, which members sign in with."""
