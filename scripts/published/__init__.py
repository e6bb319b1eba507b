"""Generates documents from the code: schemas, AsyncAPI, tables and the release record."""
