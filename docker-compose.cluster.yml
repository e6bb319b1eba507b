# Three broker nodes, two replicas of each service, Prometheus and Grafana, over docker-compose.yml:
#
#   scripts/secrets          # once, if ./secrets is not there
#   docker compose -f docker-compose.yml -f docker-compose.cluster.yml up --build
#
# All on one machine, as compose is: a node may be killed or upgraded, the machine may not.

x-node: &node
  command: [bash, /etc/samtal/start-node]
  secrets: [erlang_cookie]

x-pair: &pair
  deploy: {replicas: 2}

x-watching: &watching
  attach: false
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  tmpfs: [/tmp]
  deploy:
    resources:
      limits: {cpus: "1", memory: 512M, pids: 200}

services:
  rabbitmq:
    <<: *node
    volumes:
      - ./infra/deploy/rabbitmq/start-node:/etc/samtal/start-node:ro
      - ./infra/deploy/rabbitmq/cluster.conf:/etc/rabbitmq/conf.d/40-cluster.conf:ro
      - ./infra/deploy/rabbitmq/advanced.config:/etc/rabbitmq/advanced.config:ro

  rabbitmq-2:
    <<: *node
    extends: {file: docker-compose.yml, service: rabbitmq}
    hostname: rabbitmq-2
    ports: !override ["${SAMTAL_PUBLISH_ADDRESS:-127.0.0.1}:5673:5670"]
    volumes:
      - rabbitmq-2:/var/lib/rabbitmq
      - ./infra/deploy/rabbitmq/start-node:/etc/samtal/start-node:ro
      - ./infra/deploy/rabbitmq/cluster.conf:/etc/rabbitmq/conf.d/40-cluster.conf:ro
      - ./infra/deploy/rabbitmq/advanced.config:/etc/rabbitmq/advanced.config:ro

  rabbitmq-3:
    <<: *node
    extends: {file: docker-compose.yml, service: rabbitmq}
    hostname: rabbitmq-3
    ports: !override ["${SAMTAL_PUBLISH_ADDRESS:-127.0.0.1}:5674:5670"]
    volumes:
      - rabbitmq-3:/var/lib/rabbitmq
      - ./infra/deploy/rabbitmq/start-node:/etc/samtal/start-node:ro
      - ./infra/deploy/rabbitmq/cluster.conf:/etc/rabbitmq/conf.d/40-cluster.conf:ro
      - ./infra/deploy/rabbitmq/advanced.config:/etc/rabbitmq/advanced.config:ro

  # A queue has its members on the nodes that are there when a service first declares it.
  migrate:
    depends_on:
      rabbitmq: {condition: service_healthy}
      rabbitmq-2: {condition: service_healthy}
      rabbitmq-3: {condition: service_healthy}

  membership: *pair
  campaign: *pair
  training: *pair
  metrics: *pair
  mail: *pair
  access: *pair

  prometheus:
    <<: *watching
    image: prom/prometheus:v3.5.0
    user: "65534:65534"
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=30d
      - --web.listen-address=0.0.0.0:9090
    volumes:
      - prometheus:/prometheus
      - ./infra/deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./infra/deploy/prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
    ports: ["127.0.0.1:9090:9090"]
    healthcheck:
      test: [CMD, wget, --quiet, --output-document=-, "http://127.0.0.1:9090/-/ready"]
      interval: 10s

  # http://127.0.0.1:3000, user admin, the password in secrets/grafana_password.
  grafana:
    <<: *watching
    image: grafana/grafana:12.0.2
    user: "472:0"
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana_password
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
    volumes:
      - grafana:/var/lib/grafana
      - ./infra/deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./infra/deploy/grafana/dashboards:/etc/samtal/dashboards:ro
    secrets: [grafana_password]
    ports: ["127.0.0.1:3000:3000"]
    healthcheck:
      test: [CMD, wget, --quiet, --output-document=-, "http://127.0.0.1:3000/api/health"]
      interval: 10s

volumes:
  rabbitmq-2:
  rabbitmq-3:
  prometheus:
  grafana:

secrets:
  # The same users, told of all three nodes.
  amqp_uri: {file: ./secrets/cluster_amqp_uri}
  membership_amqp_uri: {file: ./secrets/cluster_membership_amqp_uri}
  campaign_amqp_uri: {file: ./secrets/cluster_campaign_amqp_uri}
  training_amqp_uri: {file: ./secrets/cluster_training_amqp_uri}
  metrics_amqp_uri: {file: ./secrets/cluster_metrics_amqp_uri}
  mail_amqp_uri: {file: ./secrets/cluster_mail_amqp_uri}
  access_amqp_uri: {file: ./secrets/cluster_access_amqp_uri}
  erlang_cookie: {file: ./secrets/erlang_cookie}
  grafana_password: {file: ./secrets/grafana_password}
