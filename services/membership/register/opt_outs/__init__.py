"""Keeps people's opt-outs and bounced e-mail addresses current."""
