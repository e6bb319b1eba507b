# Three broker nodes, two replicas of each service and Prometheus, over docker-compose.yml.

x-node: &node
  command: [bash, /etc/samtal/start-node]
  healthcheck: {interval: 5s, timeout: 60s, retries: 60}

x-pair: &pair
  deploy: {replicas: 2}

services:
  secrets:
    command: [bash, infra/deploy/prepare, --broker, "rabbitmq:5672", --broker, "rabbitmq-2:5672", --broker, "rabbitmq-3:5672"]

  rabbitmq:
    <<: *node
    volumes:
      - &start ./tests/containers/start-node:/etc/samtal/start-node:ro
      - &cluster ./infra/deploy/rabbitmq/cluster.conf:/etc/rabbitmq/conf.d/40-cluster.conf:ro
      - &advanced ./infra/deploy/rabbitmq/advanced.config:/etc/rabbitmq/advanced.config:ro

  rabbitmq-2:
    <<: *node
    extends: {file: docker-compose.yml, service: rabbitmq}
    hostname: rabbitmq-2
    ports: !override []
    volumes: ["rabbitmq-2:/var/lib/rabbitmq", *start, *cluster, *advanced]

  rabbitmq-3:
    <<: *node
    extends: {file: docker-compose.yml, service: rabbitmq}
    hostname: rabbitmq-3
    ports: !override []
    volumes: ["rabbitmq-3:/var/lib/rabbitmq", *start, *cluster, *advanced]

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
    image: prom/prometheus:v3.5.0
    user: "65534:65534"
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/tmp/prometheus
      - --web.listen-address=0.0.0.0:9090
    volumes:
      - ./infra/deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./infra/deploy/prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
    ports: ["127.0.0.1:${PROMETHEUS_PORT}:9090"]
    healthcheck:
      test: [CMD, wget, --quiet, --output-document=-, "http://127.0.0.1:9090/-/ready"]
      interval: 10s

volumes:
  rabbitmq-2:
  rabbitmq-3:
