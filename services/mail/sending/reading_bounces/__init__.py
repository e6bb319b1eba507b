"""Reads the bounce mailbox, and applies each notice in it to the delivery that bounced."""
