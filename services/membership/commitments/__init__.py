"""Tracks which commitments in the party's reform programme each unit has fulfilled."""
