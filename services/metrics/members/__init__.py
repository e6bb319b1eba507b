"""This service's part of a person's export."""
