# docs/operating/runbook.md says what to do about each alert. The rules are tested by tests/deploy/alerts.yml.
# All replicas report the same value for a gauge that is read from the database, so never sum such a gauge over replicas.
groups:
  - name: samtal
    rules:
      - alert: ServiceDown
        expr: up{job="samtal"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: docs/operating/runbook.md#servicedown

      # A stopped container disappears from DNS, so it has no `up` series and ServiceDown does not fire.
      - alert: ServiceAbsent
        expr: >
          absent(samtal_database_up{service="membership"}) or absent(samtal_database_up{service="campaign"})
          or absent(samtal_database_up{service="training"}) or absent(samtal_database_up{service="metrics"})
          or absent(samtal_database_up{service="mail"}) or absent(samtal_database_up{service="access"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No replica of {{ $labels.service }} answers"
          runbook: docs/operating/runbook.md#serviceabsent

      - alert: DatabaseDown
        expr: min by (service) (samtal_database_up) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} cannot reach its database"
          runbook: docs/operating/runbook.md#databasedown

      - alert: OutboxOld
        expr: max by (service) (samtal_outbox_age_seconds) > 30
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} has an unpublished event that has waited for {{ $value | humanizeDuration }}"
          runbook: docs/operating/runbook.md#outboxold

      - alert: EventsLate
        expr: max by (subscription, source) (samtal_feed_lag_seconds) > 5
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subscription }} is {{ $value | humanizeDuration }} behind {{ $labels.source }}"
          runbook: docs/operating/runbook.md#eventslate

      - alert: CountersStalled
        expr: >
          max(samtal_feed_lag_seconds{subscription="metrics", source="campaign"}) > 60
          unless sum(increase(samtal_events_handled_total{subscription="metrics", seen="fresh"}[5m])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Campaign's events are waiting, but the goal board is not counting them"
          runbook: docs/operating/runbook.md#countersstalled

      - alert: DeadLetters
        expr: sum by (subscription) (max by (subscription, state) (samtal_dead_letters)) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subscription }} has {{ $value }} dead-lettered events"
          runbook: docs/operating/runbook.md#deadletters

      - alert: EventsLost
        expr: max by (subscription) (samtal_lost_events) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subscription }} has handled {{ $value }} events that their publisher has lost"
          runbook: docs/operating/runbook.md#eventslost

      # The label is `name`, because Prometheus uses `job` for what it scrapes.
      - alert: JobFails
        expr: max by (service, name) (samtal_job_fault) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.name }} of {{ $labels.service }} keeps failing, keeps skipping a record or has stalled"
          runbook: docs/operating/runbook.md#jobfails

      # A route's first 500 creates its series with the value 1, which `increase` misses. The `unless` clause catches new series.
      - alert: RequestsFail
        expr: >
          sum by (service, route) (
            increase(samtal_http_request_seconds_count{status="500"}[5m]) > 0
            or samtal_http_request_seconds_count{status="500"}
            unless samtal_http_request_seconds_count{status="500"} offset 5m
          )
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} returns HTTP 500 for {{ $labels.route }}"
          runbook: docs/operating/runbook.md#requestsfail

      - alert: Overloaded
        expr: max by (service) (samtal_overloaded) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} is overloaded, and keeps refusing requests"
          runbook: docs/operating/runbook.md#overloaded

      - alert: EventLoopBlocked
        expr: histogram_quantile(0.9, sum by (le, instance) (rate(samtal_loop_delay_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The event loop of {{ $labels.instance }} delays requests by {{ $value | humanizeDuration }}"
          runbook: docs/operating/runbook.md#eventloopblocked

      # Excludes the services' own queues, whose names contain a dot. Every node reports every queue, so take the maximum.
      - alert: SubscriberBacklog
        expr: max by (queue) (rabbitmq_detailed_queue_messages{queue!~".*[.].*"}) > 100000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} holds {{ $value }} events, and will drop the oldest when it is full"
          runbook: docs/operating/runbook.md#subscriberbacklog

      # A large mailing is slow, so alert after an hour, or after ten minutes if nothing at all is being sent.
      - alert: MailWaits
        expr: >
          max(samtal_mail_wait_seconds) > 3600
          or (
            max(samtal_mail_wait_seconds) > 600
            unless sum(increase(samtal_mail_deliveries_total{state="sent"}[10m])) > 0
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A message has waited for {{ $value | humanizeDuration }}"
          runbook: docs/operating/runbook.md#mailwaits

      - alert: MailFails
        expr: >
          sum(increase(samtal_mail_deliveries_total{state=~"bounced|failed|unknown"}[1h])) > 20
          > 0.05 * sum(increase(samtal_mail_deliveries_total{state="sent"}[1h]))
        labels: {severity: warning}
        annotations:
          summary: "Many deliveries bounce or fail"
          runbook: docs/operating/runbook.md#mailfails

      - alert: CodesGuessed
        expr: sum(increase(samtal_wrong_codes_total[1h])) > 1000
        labels: {severity: warning}
        annotations:
          summary: "More than 1,000 wrong codes were entered in the past hour"
          runbook: docs/operating/runbook.md#codesguessed

      # Waits two minutes, because a suspension is lifted within a minute if the connection's owner is re-elected.
      - alert: ConnectionSuspended
        expr: max(samtal_suspended_connections) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A connection or webhook is suspended"
          runbook: docs/operating/runbook.md#connectionsuspended

      # The doctor waits as long. A replay makes the lag jump, so the lag has no alert.
      - alert: WebhookFails
        expr: max by (webhook, source) (samtal_webhook_failures) > 0
        for: 45m
        labels: {severity: warning}
        annotations:
          summary: "The webhook {{ $labels.webhook }} keeps failing to take the events of {{ $labels.source }}"
          runbook: docs/operating/runbook.md#webhookfails
