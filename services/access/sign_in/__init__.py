"""The sign-in methods: mailed codes, passkeys, single sign-on, and picking a role in the demo."""
