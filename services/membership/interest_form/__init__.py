"""People register their interest on the party's public page."""
