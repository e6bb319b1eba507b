# Scrapes every replica of each service. The replicas are discovered through the DNS names of the Compose services.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: samtal
    metrics_path: /prometheus
    dns_sd_configs:
      - {names: [membership], type: A, port: 8001}
      - {names: [campaign], type: A, port: 8002}
      - {names: [training], type: A, port: 8003}
      - {names: [metrics], type: A, port: 8004}
      - {names: [mail], type: A, port: 8005}
      - {names: [access], type: A, port: 8000}

  # From RabbitMQ, scrape only the queue lengths.
  - job_name: rabbitmq
    metrics_path: /metrics/detailed
    params: {family: [queue_coarse_metrics], vhost: [samtal]}
    dns_sd_configs:
      - {names: [rabbitmq, rabbitmq-2, rabbitmq-3], type: A, port: 15692}
