"""Sends queued mail over SMTP or to the local mailbox, and reads bounces."""
