"""Prospects, petitions, and the public forms for showing interest in the party and joining it."""
