"""The training that a member must be offered, with its deadline."""
