"""Passkeys (WebAuthn), which open posts."""
