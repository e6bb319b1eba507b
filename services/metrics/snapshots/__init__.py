"""Snapshots that preserve goal results, for example for a party congress."""
