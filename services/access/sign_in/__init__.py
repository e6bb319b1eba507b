"""The sign-in methods: mailed codes, passkeys, single sign-on and the demo's roles."""
