"""What mail has learnt about reaching a person: bounced addresses, and "do not call"."""
