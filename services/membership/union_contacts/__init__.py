"""Members who agreed to be contacted about union work."""
