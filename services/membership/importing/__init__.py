"""Imports an uploaded file of members: reads it, previews it and applies it in the background."""
