"""Handing messages to the mail server, or to the local mailbox."""
