"""Records who appointed, invited, exported or read much."""
