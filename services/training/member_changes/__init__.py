"""Updates training data when members join, leave, move, are merged or are erased."""
