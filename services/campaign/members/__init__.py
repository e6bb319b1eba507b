"""The campaign service's copy of member data: units, leaves, erasures and merges."""
