"""The results of one day at the doors."""
