"""The training that each member must be offered, its deadlines, and the offers."""
