"""What follows when a member leaves, is erased or is merged, and a person's export."""
