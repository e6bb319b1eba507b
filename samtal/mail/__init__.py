"""Tests the mail server, and prints the messages of the local mailbox."""
