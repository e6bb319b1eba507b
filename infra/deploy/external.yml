# Overrides for docker-compose.yml when .env names an external PostgreSQL or RabbitMQ server. Compose has no conditionals,
# so a service there extends one of these entries, and selects the entry by interpolating the settings into its name.
services:
  server: {}
  # Zero replicas disable the bundled server. A profile would not, when a command names the service explicitly.
  server-external: {deploy: {replicas: 0}}

  # The `secrets` container runs as root, so it gets a network only if it has an external server to set up.
  secrets: {network_mode: none}
  secrets-database: {}
  secrets-broker: {}
  secrets-database-broker: {}
