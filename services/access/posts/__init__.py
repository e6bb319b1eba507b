"""Who holds the posts that give access, from the events of membership."""
