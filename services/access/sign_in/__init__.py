"""The sign-in methods: mailed codes, passkeys and single sign-on."""
