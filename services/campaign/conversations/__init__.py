"""Reports of conversations with voters, their counts, and workplaces."""
