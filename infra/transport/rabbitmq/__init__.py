"""RabbitMQ: a topic exchange for each producer, and a quorum queue for each subscription."""
