"""Finding people: named lists, search and a person's page."""
