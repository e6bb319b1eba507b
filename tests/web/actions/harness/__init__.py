"""Performs an action in every way that the network can fail, and compares what is stored."""
