"""Gives other systems access to Samtal: connections, tokens, webhooks and broker users."""
