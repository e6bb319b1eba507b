"""Bounces: reads delivery status notifications from a mailbox."""
