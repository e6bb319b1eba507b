"""Serves the web pages, with the party's name, colour and logo."""
