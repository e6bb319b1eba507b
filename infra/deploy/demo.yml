# Turns docker-compose.yml into the demo. Start it with scripts/compose-demo, which also keeps Compose from reading .env.
#
# This file overrides everything that the demo would otherwise share with a real installation in the same clone: the project's
# name (and so the volumes and the image), the ports, the settings, the secrets and the backups.

name: samtal-demo

x-demo: &demo
  env_file: !override []
  environment: &settings
    SAMTAL_INSTALLATION: demo
    SAMTAL_PUBLIC_URL: http://localhost:${DEMO_PORT:-8090}
    SAMTAL_MAIL_FROM: Exempelpartiet <hej@party.example>
    # The `mailbox` volume. `samtal demo` reads mailed codes from it, and writes its progress there for the access service to show.
    SAMTAL_HOME: /var/lib/samtal

services:
  secrets:
    <<: *demo
    # --demo marks the databases as demo databases. This happens only when PostgreSQL initialises an empty volume.
    command: [bash, infra/deploy/prepare, --demo]
    environment: {}
    volumes: ["keys:/clone/secrets", "backups:/backups"]

  # Anybody who reaches the gateway can sign in as the party's chair, so keep all ports on 127.0.0.1.
  gateway:
    ports: !override ["127.0.0.1:${DEMO_PORT:-8090}:8080"]
    volumes: ["./infra/deploy/gateway/demo.conf:/etc/samtal/listen.conf:ro"]

  rabbitmq:
    ports: !override
      - "127.0.0.1:${DEMO_BROKER_PORT:-5690}:5670"
      - "127.0.0.1:${DEMO_MANAGEMENT_PORT:-15690}:15672"

  membership: *demo
  campaign: *demo
  training: *demo
  metrics: *demo
  mail: *demo

  access:
    <<: *demo
    volumes: ["mailbox:/var/lib/samtal:ro"]

  migrate:
    <<: *demo
    environment:
      <<: *settings
      SAMTAL_BROKER_PORT: ${DEMO_BROKER_PORT:-5690}
    volumes: ["mailbox:/var/lib/samtal", "backups:/backups", "./examples:/examples:ro"]

  # The demo has its chairs already, and needs no backups or alerts.
  ready: !reset null
  watch: !reset null

volumes:
  keys:
  backups:
