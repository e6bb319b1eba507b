"""Broker-independent event delivery: outbox, feed, relay, inbox and dead letters."""
