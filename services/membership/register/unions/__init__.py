"""The members who agreed to be contacted about trade union work."""
