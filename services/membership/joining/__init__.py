"""People who may become members: prospects, petitions and the public interest and joining forms."""
