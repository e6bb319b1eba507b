"""Connects to RabbitMQ, and manages its users, queues and exchanges."""
