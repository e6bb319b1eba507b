# Turns docker-compose.yml into the demo. Start it with scripts/compose-demo, which also keeps Compose from reading .env.
#
# Everything that the demo would share with a real installation in the same clone is replaced here: the project's name, and with
# it the volumes, the image, the ports, the settings, the secrets and the backups.

name: samtal-demo

x-demo: &demo
  image: samtal-demo:local
  env_file: !override []
  environment: &settings
    SAMTAL_INSTALLATION: demo
    SAMTAL_PUBLIC_URL: http://localhost:${DEMO_PORT:-8090}
    SAMTAL_MAIL_FROM: Exempelpartiet <hej@party.example>
    # In the volume `mailbox`. `samtal demo` reads mailed codes there, and writes its progress for access to show.
    SAMTAL_HOME: /var/lib/samtal

services:
  secrets:
    <<: *demo
    # --demo marks the databases as the demo's, when PostgreSQL creates them in its empty volume.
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
