"""What the party's fee system lacks: the joiners, and the changes made in Samtal."""
