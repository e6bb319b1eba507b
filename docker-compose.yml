# Samtal for real: a broker, a database server, the services and one door to them.
#
#   scripts/secrets          # once; makes ./secrets
#   docker compose up --build
#   docker compose up --scale campaign=2 --scale metrics=2
#
# For TLS, see docs/operating/install.md#tls.
# Three broker nodes, Prometheus and Grafana come with docker-compose.cluster.yml.
# `docker compose up` shows one line for each stage, and ends with the address to open. The log of a service:
# docker compose logs metrics

name: samtal

x-careful: &careful
  attach: false
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

x-samtal: &samtal
  <<: *careful
  # Built once, for `migrate`.
  image: samtal:1.0.0
  pull_policy: never
  user: "10001:10001"
  init: true
  tmpfs: [/tmp]
  volumes: [&programmes "./programmes:/app/programmes:ro"]
  # Longer than a service gives the requests it has in hand.
  stop_grace_period: 30s
  deploy:
    resources:
      limits: {cpus: "2", memory: 512M, pids: 200}

x-settings: &settings
  SAMTAL_HOME: /tmp/samtal
  # The name of a folder in ./programmes: docs/operating/configure.md#the-programme
  SAMTAL_PROGRAMME: ${SAMTAL_PROGRAMME:-sweden}
  SAMTAL_DATABASE_URL_FILE: /run/secrets/database_url
  SAMTAL_TOKEN_JWKS: /run/secrets/token_jwks.json
  SAMTAL_REVOKED_SUBJECTS: ${SAMTAL_REVOKED_SUBJECTS:-}
  # What party accounts are matched on: docs/operating/configure.md#party-accounts
  SAMTAL_OIDC_MEMBER_FIELD: ${SAMTAL_OIDC_MEMBER_FIELD:-id}
  # Passkeys are bound to its host name: docs/operating/configure.md#the-public-address
  SAMTAL_PUBLIC_ADDRESS: ${SAMTAL_PUBLIC_ADDRESS:-http://localhost:8080}
  SAMTAL_DEFAULT_HOST: "{service}"
  SAMTAL_LOG_FORMAT: json

x-environment: &environment
  <<: *settings
  SAMTAL_AMQP_URI_FILE: /run/secrets/amqp_uri
  SAMTAL_SERVICE_KEY_FILE: /run/secrets/service_key

# The operator's commands: they alone can open every database.
x-operator: &operator
  secrets: [amqp_uri, broker_api, database_url, token_jwks.json, signing_key, data_key]
  environment:
    <<: *settings
    SAMTAL_AMQP_URI_FILE: /run/secrets/amqp_uri
    SAMTAL_BROKER_API_FILE: /run/secrets/broker_api
    SAMTAL_GATEWAY_ADDRESS: gateway:8080
    SAMTAL_SIGNING_KEY_FILE: /run/secrets/signing_key
    SAMTAL_DATA_KEY_FILE: /run/secrets/data_key

# The database alone is waited for: a service is ready without the broker and without its peers.
x-needs: &needs
  migrate: {condition: service_completed_successfully}

# Patient, since `docker compose up` gives up when one container is unhealthy for a moment.
# On a busy machine a start takes minutes. The start period ends at the first success.
x-health: &health
  interval: 5s
  timeout: 20s
  retries: 10
  start_period: 10m

services:
  rabbitmq:
    <<: *careful
    # The plain image collects no numbers: `samtal doctor` would not see that a disk is nearly full.
    image: rabbitmq:4.3.5-management
    # A node's name, and so its data, goes by the host name.
    hostname: rabbitmq
    user: "999:999"
    tmpfs: [/tmp, /var/log/rabbitmq]
    volumes:
      - rabbitmq:/var/lib/rabbitmq
      - ./infra/deploy/rabbitmq/rabbitmq.conf:/etc/rabbitmq/conf.d/30-samtal.conf:ro
      - ./infra/deploy/rabbitmq/enabled_plugins:/etc/rabbitmq/enabled_plugins:ro
      - ./infra/deploy/rabbitmq/definitions.json:/etc/rabbitmq/definitions/20-topology.json:ro
      - type: bind
        source: ./infra/deploy/rabbitmq/tls-${SAMTAL_TLS:-off}.conf
        target: /etc/rabbitmq/conf.d/35-listeners.conf
        read_only: true
        bind: {create_host_path: false}
    secrets:
      - tls_certificate
      - tls_key
      - source: broker_users.json
        target: /etc/rabbitmq/definitions/10-users.json
    # For other systems that read events; the services do not need it.
    ports: ["${SAMTAL_PUBLISH_ADDRESS:-127.0.0.1}:5672:5670"]
    stop_grace_period: 60s
    healthcheck:
      <<: *health
      # RabbitMQ opens the port last. Its own checks start an Erlang each, which costs seconds.
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/5672"]
    deploy:
      resources:
        limits: {cpus: "2", memory: 1G}

  postgres:
    <<: *careful
    image: postgres:18.7-bookworm
    user: "999:999"
    # Two replicas of each service hold up to 190 connections; during an upgrade there are more.
    command: [postgres, -c, max_connections=400, -c, shared_buffers=256MB]
    shm_size: 256M
    tmpfs: [/tmp, /var/run/postgresql]
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/database_admin_password
    volumes:
      - postgres:/var/lib/postgresql
      - ./infra/deploy/postgres/databases.sh:/docker-entrypoint-initdb.d/databases.sh:ro
    secrets: [database_admin_password, databases.sql]
    stop_grace_period: 60s
    healthcheck:
      <<: *health
      # Over TCP: while it sets up the databases the server listens on its socket alone.
      test: [CMD, pg_isready, --quiet, --dbname, "postgresql://127.0.0.1:5432/metrics"]
    deploy:
      resources:
        limits: {cpus: "2", memory: 1G}

  migrate:
    <<: [*operator, *samtal]
    attach: true
    build: {context: ., dockerfile: infra/deploy/Dockerfile}
    # It waits for the database itself: sooner ready than after a health check, and Compose gives up
    # when it fails once. It refuses a programme that does not fit the data, and then no service starts.
    command: [samtal, migrate, --wait, "300"]
    # The operator's other commands run here too: docker compose run --rm --no-deps migrate samtal …
    restart: on-failure:5
    depends_on:
      postgres: {condition: service_started}

  # Says that all is ready.
  ready:
    <<: *samtal
    attach: true
    command:
      - sh
      - -c
      - >-
        echo "Samtal is ready at $$SAMTAL_PUBLIC_ADDRESS. To appoint the first chair, run:"
        && echo "docker compose run --rm --no-deps migrate samtal setup"
    environment: *settings
    restart: "no"
    depends_on:
      membership: {condition: service_healthy}
      campaign: {condition: service_healthy}
      training: {condition: service_healthy}
      metrics: {condition: service_healthy}
      mail: {condition: service_healthy}
      access: {condition: service_healthy}

  membership:
    <<: *samtal
    command: [samtal, run, membership]
    secrets:
      - token_jwks.json
      - {source: membership_amqp_uri, target: /run/secrets/amqp_uri}
      - {source: membership_database_url, target: /run/secrets/database_url}
      - {source: membership_service_key, target: /run/secrets/service_key}
      - data_key
    # It alone has personal data, which it encrypts.
    environment: {<<: *environment, SAMTAL_LISTEN_ADDRESS: "0.0.0.0:8001", SAMTAL_DATA_KEY_FILE: /run/secrets/data_key}
    depends_on: *needs

  campaign:
    <<: *samtal
    command: [samtal, run, campaign]
    secrets:
      - token_jwks.json
      - {source: campaign_amqp_uri, target: /run/secrets/amqp_uri}
      - {source: campaign_database_url, target: /run/secrets/database_url}
      - {source: campaign_service_key, target: /run/secrets/service_key}
      - data_key
    # It encrypts the sums of open consultations.
    environment: {<<: *environment, SAMTAL_LISTEN_ADDRESS: "0.0.0.0:8002", SAMTAL_DATA_KEY_FILE: /run/secrets/data_key}
    depends_on: *needs

  training:
    <<: *samtal
    command: [samtal, run, training]
    secrets:
      - token_jwks.json
      - {source: training_amqp_uri, target: /run/secrets/amqp_uri}
      - {source: training_database_url, target: /run/secrets/database_url}
      - {source: training_service_key, target: /run/secrets/service_key}
    environment: {<<: *environment, SAMTAL_LISTEN_ADDRESS: "0.0.0.0:8003"}
    depends_on: *needs

  metrics:
    <<: *samtal
    command: [samtal, run, metrics]
    secrets:
      - token_jwks.json
      - {source: metrics_amqp_uri, target: /run/secrets/amqp_uri}
      - {source: metrics_database_url, target: /run/secrets/database_url}
      - {source: metrics_service_key, target: /run/secrets/service_key}
    environment: {<<: *environment, SAMTAL_LISTEN_ADDRESS: "0.0.0.0:8004"}
    depends_on: *needs

  mail:
    <<: *samtal
    command: [samtal, run, mail]
    secrets:
      - token_jwks.json
      - {source: mail_amqp_uri, target: /run/secrets/amqp_uri}
      - {source: mail_database_url, target: /run/secrets/database_url}
      - {source: mail_service_key, target: /run/secrets/service_key}
      - {source: mail_data_key, target: /run/secrets/data_key}
      - smtp_url
      - bounce_url
    environment:
      <<: *environment
      SAMTAL_LISTEN_ADDRESS: "0.0.0.0:8005"
      # A key of its own, for the codes and invitations that wait to be sent.
      SAMTAL_DATA_KEY_FILE: /run/secrets/data_key
      # docs/operating/mail.md. While secrets/smtp_url is empty, messages stay in the volume.
      SAMTAL_HOME: /var/lib/samtal
      SAMTAL_SMTP_URL_FILE: /run/secrets/smtp_url
      SAMTAL_BOUNCE_URL_FILE: /run/secrets/bounce_url
      SAMTAL_MAIL_FROM: ${SAMTAL_MAIL_FROM:-}
      SAMTAL_MAIL_RATE: ${SAMTAL_MAIL_RATE:-100}
      SAMTAL_BOUNCE_ADDRESS: ${SAMTAL_BOUNCE_ADDRESS:-}
    volumes: [*programmes, "mailbox:/var/lib/samtal"]
    depends_on: *needs

  access:
    <<: *samtal
    command: [samtal, run, access]
    secrets:
      - token_jwks.json
      - {source: access_amqp_uri, target: /run/secrets/amqp_uri}
      - {source: access_database_url, target: /run/secrets/database_url}
      - {source: access_service_key, target: /run/secrets/service_key}
      - signing_key
      - oidc_client_secret
    environment:
      <<: *environment
      SAMTAL_LISTEN_ADDRESS: "0.0.0.0:8000"
      # It alone signs tokens, for the people who open its pages.
      SAMTAL_SIGNING_KEY_FILE: /run/secrets/signing_key
      # Party accounts: docs/operating/configure.md. Without an issuer, people sign in with passkeys.
      SAMTAL_OIDC_ISSUER: ${SAMTAL_OIDC_ISSUER:-}
      SAMTAL_OIDC_CLIENT_ID: ${SAMTAL_OIDC_CLIENT_ID:-}
      SAMTAL_OIDC_CLIENT_SECRET_FILE: /run/secrets/oidc_client_secret
      SAMTAL_OIDC_MEMBER_CLAIM: ${SAMTAL_OIDC_MEMBER_CLAIM:-}
      SAMTAL_OIDC_SECOND_FACTOR: ${SAMTAL_OIDC_SECOND_FACTOR:-}
      # Maps: the same document. Without a server for them, pages have none.
      SAMTAL_MAP_TILES: ${SAMTAL_MAP_TILES:-}
      SAMTAL_MAP_ATTRIBUTION: ${SAMTAL_MAP_ATTRIBUTION:-}
    depends_on: *needs

  # Events over HTTP, for systems that cannot speak AMQP: docs/operating/configure.md. Never more than one.
  webhooks:
    <<: *samtal
    command: [samtal, webhook, run]
    secrets:
      - token_jwks.json
      - {source: webhooks_database_url, target: /run/secrets/database_url}
      - {source: webhooks_service_key, target: /run/secrets/service_key}
      - data_key
    environment:
      <<: *settings
      # It never speaks to the broker, so it has no password there.
      SAMTAL_AMQP_URI: amqp://rabbitmq:5672
      SAMTAL_SERVICE_KEY_FILE: /run/secrets/service_key
      # Encrypts the secrets that sign what it sends.
      SAMTAL_DATA_KEY_FILE: /run/secrets/data_key
    depends_on:
      # `docker compose up --wait` fails when a container ends, unless another one waits for its end.
      ready: {condition: service_completed_successfully}

  gateway:
    <<: *careful
    image: nginx:1.30.4
    user: "101:101"
    # Not through the image's own entrypoint, which rewrites files of a read-only system.
    entrypoint: [nginx]
    command: [-e, stderr, -p, /tmp/, -c, /etc/samtal/nginx.conf, -g, "daemon off;"]
    secrets: [tls_certificate, tls_key]
    volumes:
      # On disk, so that unfinished uploads cost no memory.
      - uploads:/tmp
      - ./infra/deploy/gateway/nginx.conf:/etc/samtal/nginx.conf:ro
      - type: bind
        source: ./infra/deploy/gateway/tls-${SAMTAL_TLS:-off}.conf
        target: /etc/samtal/listen.conf
        read_only: true
        bind: {create_host_path: false}
    ports:
      - "${SAMTAL_PUBLISH_ADDRESS:-127.0.0.1}:8080:8080"
      # Each service at its own address, for the command line of this machine.
      - "127.0.0.1:8000-8005:8000-8005"
    stop_signal: SIGQUIT
    healthcheck:
      <<: *health
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /health HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q ' 200 ' <&3"]
    deploy:
      resources:
        limits: {cpus: "1", memory: 256M, pids: 100}

volumes:
  rabbitmq:
  postgres:
  uploads:
  mailbox:

secrets:
  # The operator's. Each service has its own user of the broker, role of the database, and token.
  amqp_uri: {file: ./secrets/amqp_uri}
  broker_api: {file: ./secrets/broker_api}
  database_url: {file: ./secrets/database_url}
  membership_amqp_uri: {file: ./secrets/membership_amqp_uri}
  membership_database_url: {file: ./secrets/membership_database_url}
  membership_service_key: {file: ./secrets/membership_service_key}
  campaign_amqp_uri: {file: ./secrets/campaign_amqp_uri}
  campaign_database_url: {file: ./secrets/campaign_database_url}
  campaign_service_key: {file: ./secrets/campaign_service_key}
  training_amqp_uri: {file: ./secrets/training_amqp_uri}
  training_database_url: {file: ./secrets/training_database_url}
  training_service_key: {file: ./secrets/training_service_key}
  metrics_amqp_uri: {file: ./secrets/metrics_amqp_uri}
  metrics_database_url: {file: ./secrets/metrics_database_url}
  metrics_service_key: {file: ./secrets/metrics_service_key}
  mail_amqp_uri: {file: ./secrets/mail_amqp_uri}
  mail_database_url: {file: ./secrets/mail_database_url}
  mail_service_key: {file: ./secrets/mail_service_key}
  access_amqp_uri: {file: ./secrets/access_amqp_uri}
  access_database_url: {file: ./secrets/access_database_url}
  access_service_key: {file: ./secrets/access_service_key}
  webhooks_database_url: {file: ./secrets/webhooks_database_url}
  webhooks_service_key: {file: ./secrets/webhooks_service_key}
  signing_key: {file: ./secrets/signing_key}
  oidc_client_secret: {file: ./secrets/oidc_client_secret}
  smtp_url: {file: ./secrets/smtp_url}
  bounce_url: {file: ./secrets/bounce_url}
  token_jwks.json: {file: ./secrets/token_jwks.json}
  tls_certificate: {file: ./secrets/tls_certificate}
  tls_key: {file: ./secrets/tls_key}
  data_key: {file: ./secrets/data_key}
  mail_data_key: {file: ./secrets/mail_data_key}
  broker_users.json: {file: ./secrets/broker_users.json}
  databases.sql: {file: ./secrets/databases.sql}
  database_admin_password: {file: ./secrets/database_admin_password}
