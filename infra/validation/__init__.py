"""Marshmallow fields and schemas for requests, responses and events."""
