"""Who holds which post, according to the register."""
