"""What membership asks the other services about one person, and how they look it up."""
