"""Reads the local mailbox, for the demo's visitors and for `samtal mailbox`."""
