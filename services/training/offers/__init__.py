"""Training offers. Making an offer to a member meets an obligation."""
