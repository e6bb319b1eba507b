"""The ways to sign in: mailed codes, passkeys, party accounts and the demo's roles."""
