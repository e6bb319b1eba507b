"""Turning messages into deliveries, and sending those that are due."""
