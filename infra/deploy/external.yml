# What changes in docker-compose.yml when .env names an external server. Compose has no conditions, so
# a container there extends one of these entries, whose name it puts together from the settings.
services:
  server: {}
  # Unlike a profile, this also holds when a command names the container.
  server-external: {deploy: {replicas: 0}}

  # This container runs as root, so it gets a network only if it has a server to set up.
  secrets: {network_mode: none}
  secrets-database: {}
  secrets-broker: {}
  secrets-database-broker: {}
