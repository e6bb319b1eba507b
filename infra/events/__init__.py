"""Events from commit to handler: outbox, feed, relay, inbox, dead letters. No broker code."""
