"""What follows when members join, leave, move, are merged or erased, and their export."""
