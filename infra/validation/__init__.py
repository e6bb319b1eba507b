"""Marshmallow fields and schemas for requests, responses and events, and checks of dates."""
