# Last of the compose files in tests: free ports, so that nothing else on the machine is in the way.
# On a slow one, the health checks would time out. They run often, because tests wait for them at every start.
x-patient: &patient
  healthcheck: {interval: 5s, timeout: 60s, retries: 60}

services:
  rabbitmq:
    <<: *patient
    ports: !override ["127.0.0.1:${BROKER_PORT}:5670"]
  gateway:
    <<: *patient
    ports: !override
      - "${SAMTAL_HTTPS_PORT:-127.0.0.1:${GATEWAY_PORT}}:8080"
      - "${SAMTAL_HTTP_PORT:-127.0.0.1:}:8081"
  postgres: *patient
  membership: *patient
  campaign: *patient
  training: *patient
  metrics: *patient
  mail: *patient
  access: *patient
