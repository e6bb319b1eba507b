"""Receives and sends requests and messages, over HTTP, RPC and RabbitMQ."""
