"""What a message says to each recipient, by the facts at the time of sending."""
