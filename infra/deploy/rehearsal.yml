# Turns docker-compose.yml into a copy for rehearsing a restore. Start it with scripts/rehearse, which also names the
# project (and so the volumes and the image), and keeps Compose from reading .env.

x-copy: &copy
  env_file: !override []
  environment:
    SAMTAL_PROGRAMME: ${SAMTAL_PROGRAMME:-sweden}
    SAMTAL_PUBLIC_URL: http://localhost:${REHEARSAL_PORT:-8070}

services:
  secrets:
    <<: *copy
    volumes: ["keys:/clone/secrets", "backups:/backups"]

  gateway:
    networks: [default, published]
    ports: !override ["127.0.0.1:${REHEARSAL_PORT:-8070}:8080"]

  rabbitmq:
    ports: !override []

  membership: *copy
  campaign: *copy
  training: *copy
  metrics: *copy
  mail: *copy
  access: *copy
  ready: *copy

  migrate: &operator
    <<: *copy
    volumes: ["backups:/backups"]
  watch: *operator

networks:
  # The backup has real e-mail addresses and webhooks, so the services get no route to other machines.
  default:
    internal: true
    # An internal network still reaches programs on this machine, unless the machine has no address in it.
    driver_opts: {com.docker.network.bridge.inhibit_ipv4: "true"}
  # Docker publishes no port from an internal network, so the gateway needs a second one.
  published:

volumes:
  keys:
  backups:
