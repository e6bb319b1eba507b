"""Sign-in with a party account, using OpenID Connect."""
