# promtool test rules: each alert comes when it should, and not before. Run by test_alerts.py.
rule_files: [../../infra/deploy/prometheus/alerts.yml]
evaluation_interval: 15s

tests:
  - name: nothing is wrong
    interval: 15s
    input_series:
      - {series: 'up{job="samtal", instance="a"}', values: "1x40"}
      - {series: 'samtal_database_up{service="membership"}', values: "1x40"}
      - {series: 'samtal_database_up{service="campaign"}', values: "1x40"}
      - {series: 'samtal_database_up{service="training"}', values: "1x40"}
      - {series: 'samtal_database_up{service="access"}', values: "1x40"}
      - {series: 'samtal_database_up{service="mail"}', values: "1x40"}
      - {series: 'samtal_database_up{service="metrics"}', values: "1x40"}
      - {series: 'samtal_outbox_age_seconds{service="campaign"}', values: "29x40"}
      - {series: 'samtal_feed_lag_seconds{subscription="metrics", source="campaign"}', values: "0 80 0 0 4.9x36"}
      - {series: 'samtal_dead_letters{subscription="metrics", state="retried"}', values: "0 0 3 0x37"}
      - {series: 'samtal_dead_letters{subscription="metrics", state="exhausted"}', values: "0x40"}
      - {series: 'samtal_events_handled_total{subscription="metrics", seen="fresh"}', values: "0+10x40"}
      - {series: 'samtal_http_request_seconds_count{service="campaign", route="/", status="503"}', values: "0+5x40"}
      - {series: 'samtal_http_request_seconds_count{service="campaign", route="/", status="500"}', values: "7x40"}
      - {series: 'samtal_loop_delay_seconds_bucket{instance="a", le="0.001"}', values: "0+30x40"}
      - {series: 'samtal_loop_delay_seconds_bucket{instance="a", le="+Inf"}', values: "0+30x40"}
      - {series: 'rabbitmq_detailed_queue_messages{queue="atlas"}', values: "99999x60"}
      - {series: 'rabbitmq_detailed_queue_messages{queue="metrics.subscription"}', values: "500000x60"}
    alert_rule_test:
      - {eval_time: 10m, alertname: ServiceDown}
      - {eval_time: 10m, alertname: ServiceAbsent}
      - {eval_time: 10m, alertname: DatabaseDown}
      - {eval_time: 10m, alertname: OutboxOld}
      - {eval_time: 10m, alertname: EventsLate}
      - {eval_time: 1m, alertname: EventsLate}
      - {eval_time: 10m, alertname: CountersStalled}
      - {eval_time: 10m, alertname: EventsLost}
      - {eval_time: 10m, alertname: DeadLetters}
      - {eval_time: 45s, alertname: DeadLetters}
      - {eval_time: 10m, alertname: RequestsFail}
      - {eval_time: 10m, alertname: EventLoopBlocked}
      - {eval_time: 15m, alertname: SubscriberBacklog}

  - name: campaign publishes only what metrics ignores
    interval: 15s
    input_series:
      - {series: 'samtal_events_published_total{service="campaign"}', values: "0+10x40"}
      - {series: 'samtal_feed_lag_seconds{subscription="metrics", source="campaign"}', values: "0x40"}
      - {series: 'samtal_events_handled_total{subscription="metrics", seen="fresh"}', values: "500x40"}
    alert_rule_test:
      - {eval_time: 10m, alertname: CountersStalled}

  - name: metrics catches up after an outage
    interval: 15s
    input_series:
      - {series: 'samtal_feed_lag_seconds{subscription="metrics", source="campaign"}', values: "3600x40"}
      - {series: 'samtal_events_handled_total{subscription="metrics", seen="fresh"}', values: "500+900x40"}
    alert_rule_test:
      - {eval_time: 10m, alertname: CountersStalled}

  - name: metrics stands still, and waits for longer and longer
    interval: 15s
    input_series:
      - {series: 'samtal_feed_lag_seconds{subscription="metrics", source="campaign", instance="a"}', values: "0+15x40"}
      - {series: 'samtal_feed_lag_seconds{subscription="metrics", source="campaign", instance="b"}', values: "0+15x40"}
      - {series: 'samtal_events_handled_total{subscription="metrics", seen="fresh"}', values: "500x40"}
    alert_rule_test:
      - eval_time: 2m
        alertname: CountersStalled
      - eval_time: 2m15s
        alertname: CountersStalled
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Campaign's events are waiting, but the goal board is not counting them
              runbook: docs/operating/runbook.md#countersstalled

  # A container that is stopped takes its name along: from then on there are no targets of it.
  - name: the only replica of metrics is stopped
    interval: 15s
    input_series:
      - {series: 'up{job="samtal", instance="d"}', values: "1 1 stale"}
      - {series: 'samtal_database_up{service="membership"}', values: "1x40"}
      - {series: 'samtal_database_up{service="campaign"}', values: "1x40"}
      - {series: 'samtal_database_up{service="training"}', values: "1x40"}
      - {series: 'samtal_database_up{service="access"}', values: "1x40"}
      - {series: 'samtal_database_up{service="mail"}', values: "1x40"}
      - {series: 'samtal_database_up{service="metrics"}', values: "1 1 stale"}
    alert_rule_test:
      - {eval_time: 5m, alertname: ServiceDown}
      - {eval_time: 1m15s, alertname: ServiceAbsent}
      - eval_time: 1m30s
        alertname: ServiceAbsent
        exp_alerts:
          - exp_labels: {severity: critical, service: metrics}
            exp_annotations:
              summary: No replica of metrics answers
              runbook: docs/operating/runbook.md#serviceabsent

  # Nobody counts what never happened: the series is there from the first 500 on.
  - name: a route fails for the first time, on the second replica
    interval: 15s
    input_series:
      - {series: 'samtal_http_request_seconds_count{service="campaign", route="/", status="500", instance="a"}', values: "4x40"}
      - {series: 'samtal_http_request_seconds_count{service="campaign", route="/", status="500", instance="b"}', values: "_x24 1x16"}
    alert_rule_test:
      - {eval_time: 5m45s, alertname: RequestsFail}
      - eval_time: 6m15s
        alertname: RequestsFail
        exp_alerts: &failed
          - exp_labels: {severity: warning, service: campaign, route: /}
            exp_annotations:
              summary: campaign returns HTTP 500 for /
              runbook: docs/operating/runbook.md#requestsfail

  - name: all of it is wrong, and replicas agree
    interval: 15s
    input_series:
      - {series: 'up{job="samtal", instance="a"}', values: "0x40"}
      - {series: 'samtal_database_up{service="campaign", instance="a"}', values: "1 0x39"}
      - {series: 'samtal_outbox_age_seconds{service="campaign"}', values: "31x40"}
      - {series: 'samtal_feed_lag_seconds{subscription="metrics", source="campaign", instance="a"}', values: "6x40"}
      - {series: 'samtal_feed_lag_seconds{subscription="metrics", source="campaign", instance="b"}', values: "6x40"}
      - {series: 'samtal_dead_letters{subscription="metrics", state="exhausted", instance="a"}', values: "2x40"}
      - {series: 'samtal_dead_letters{subscription="metrics", state="exhausted", instance="b"}', values: "2x40"}
      - {series: 'samtal_dead_letters{subscription="metrics", state="retried", instance="a"}', values: "1x40"}
      - {series: 'samtal_lost_events{subscription="access"}', values: "2x40"}
      - {series: 'samtal_http_request_seconds_count{service="campaign", route="/", status="500"}', values: "_ _ 1x38"}
      - {series: 'samtal_loop_delay_seconds_bucket{instance="a", le="0.5"}', values: "0x40"}
      - {series: 'samtal_loop_delay_seconds_bucket{instance="a", le="1"}', values: "0+30x40"}
      - {series: 'samtal_loop_delay_seconds_bucket{instance="a", le="+Inf"}', values: "0+30x40"}
      - {series: 'rabbitmq_detailed_queue_messages{queue="atlas", instance="a"}', values: "100001x60"}
      - {series: 'rabbitmq_detailed_queue_messages{queue="atlas", instance="b"}', values: "100001x60"}
    alert_rule_test:
      - eval_time: 45s
        alertname: ServiceDown
      - eval_time: 1m
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: {severity: critical, job: samtal, instance: a}
            exp_annotations: {summary: a does not answer, runbook: docs/operating/runbook.md#servicedown}
      - eval_time: 2m
        alertname: DatabaseDown
        exp_alerts:
          - exp_labels: {severity: critical, service: campaign}
            exp_annotations:
              summary: campaign cannot reach its database
              runbook: docs/operating/runbook.md#databasedown
      - eval_time: 15s
        alertname: OutboxOld
        exp_alerts:
          - exp_labels: {severity: critical, service: campaign}
            exp_annotations:
              summary: campaign has an unpublished event that has waited for 31s
              runbook: docs/operating/runbook.md#outboxold
      - eval_time: 30s
        alertname: EventsLate
        exp_alerts:
          - exp_labels: {severity: warning, subscription: metrics, source: campaign}
            exp_annotations:
              summary: metrics is 6s behind campaign
              runbook: docs/operating/runbook.md#eventslate
      - eval_time: 2m
        alertname: DeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, subscription: metrics}
            exp_annotations:
              summary: metrics has 3 dead-lettered events
              runbook: docs/operating/runbook.md#deadletters
      - eval_time: 2m
        alertname: EventsLost
        exp_alerts:
          - exp_labels: {severity: warning, subscription: access}
            exp_annotations:
              summary: access has handled 2 events that their publisher has lost
              runbook: docs/operating/runbook.md#eventslost
      - {eval_time: 15s, alertname: RequestsFail}
      - eval_time: 30s
        alertname: RequestsFail
        exp_alerts: *failed
      - {eval_time: 6m, alertname: RequestsFail}
      - eval_time: 8m
        alertname: EventLoopBlocked
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The event loop of a delays requests by 950ms
              runbook: docs/operating/runbook.md#eventloopblocked
      - eval_time: 12m
        alertname: SubscriberBacklog
        exp_alerts:
          - exp_labels: {severity: warning, queue: atlas}
            exp_annotations:
              summary: The queue atlas holds 100001 events, and will drop the oldest when it is full
              runbook: docs/operating/runbook.md#subscriberbacklog

  - name: the mail server is down
    interval: 1m
    input_series:
      - {series: 'samtal_mail_wait_seconds', values: "0+60x15"}
      - {series: 'samtal_mail_deliveries_total{state="sent"}', values: "7x15"}
    alert_rule_test:
      - {eval_time: 11m, alertname: MailWaits}
      - eval_time: 12m
        alertname: MailWaits
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A message has waited for 12m 0s
              runbook: docs/operating/runbook.md#mailwaits

  - name: a large mailing is slow, and one in fifty bounces
    interval: 1m
    input_series:
      - {series: 'samtal_mail_wait_seconds', values: "0+60x65"}
      - {series: 'samtal_mail_deliveries_total{state="sent"}', values: "0+100x65"}
      - {series: 'samtal_mail_deliveries_total{state="bounced"}', values: "0+2x65"}
    alert_rule_test:
      - {eval_time: 60m, alertname: MailFails}
      - {eval_time: 60m, alertname: MailWaits}
      - eval_time: 62m
        alertname: MailWaits
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A message has waited for 1h 2m 0s
              runbook: docs/operating/runbook.md#mailwaits

  - name: the relay refuses every other message
    interval: 1m
    input_series:
      - {series: 'samtal_mail_deliveries_total{state="sent"}', values: "0+2x15"}
      - {series: 'samtal_mail_deliveries_total{state="failed"}', values: "0+2x15"}
    alert_rule_test:
      - {eval_time: 9m, alertname: MailFails}
      - eval_time: 12m
        alertname: MailFails
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Many deliveries bounce or fail
              runbook: docs/operating/runbook.md#mailfails

  - name: wrong codes add up over the services
    interval: 1m
    input_series:
      - {series: 'samtal_wrong_codes_total{job="access"}', values: "0+50x15"}
      - {series: 'samtal_wrong_codes_total{job="membership"}', values: "0+50x15"}
    alert_rule_test:
      - {eval_time: 9m, alertname: CodesGuessed}
      - eval_time: 12m
        alertname: CodesGuessed
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: More than 1,000 wrong codes were entered in the past hour
              runbook: docs/operating/runbook.md#codesguessed

  - name: a webhook alerts if it keeps failing, but not if a retry succeeds
    interval: 1m
    input_series:
      - {series: 'samtal_webhook_failures{webhook="atlas", source="campaign", instance="a"}', values: "0 4x60"}
      - {series: 'samtal_webhook_failures{webhook="atlas", source="campaign", instance="b"}', values: "0 4x60"}
      - {series: 'samtal_webhook_failures{webhook="fees", source="membership", instance="a"}', values: "0 4x36 0x24"}
    alert_rule_test:
      - {eval_time: 40m, alertname: WebhookFails}
      - eval_time: 50m
        alertname: WebhookFails
        exp_alerts:
          - exp_labels: {severity: warning, webhook: atlas, source: campaign}
            exp_annotations:
              summary: The webhook atlas keeps failing to take the events of campaign
              runbook: docs/operating/runbook.md#webhookfails

  - name: a suspension alerts unless it is lifted at once
    interval: 1m
    input_series:
      - {series: 'samtal_suspended_connections{job="access"}', values: "0 1 0 0 1 1 1 1"}
    alert_rule_test:
      - {eval_time: 1m, alertname: ConnectionSuspended}
      - eval_time: 7m
        alertname: ConnectionSuspended
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A connection or webhook is suspended
              runbook: docs/operating/runbook.md#connectionsuspended

  - name: a job's fault alerts if any replica reports it
    interval: 1m
    input_series:
      - {series: 'samtal_job_fault{service="membership", name="expire_terms", instance="a"}', values: "0 1 1 1 0"}
      - {series: 'samtal_job_fault{service="membership", name="expire_terms", instance="b"}', values: "0x4"}
    alert_rule_test:
      - {eval_time: 1m, alertname: JobFails}
      - eval_time: 3m
        alertname: JobFails
        exp_alerts:
          - exp_labels: {severity: warning, service: membership, name: expire_terms}
            exp_annotations:
              summary: The job expire_terms of membership keeps failing, keeps skipping a record or has stalled
              runbook: docs/operating/runbook.md#jobfails
      - {eval_time: 4m, alertname: JobFails}

  - name: one replica is overloaded for a while
    interval: 1m
    input_series:
      - {series: 'samtal_overloaded{service="membership", instance="a"}', values: "0 1 0"}
      - {series: 'samtal_overloaded{service="membership", instance="b"}', values: "0x2"}
    alert_rule_test:
      - eval_time: 1m
        alertname: Overloaded
        exp_alerts:
          - exp_labels: {severity: warning, service: membership}
            exp_annotations:
              summary: membership is overloaded, and keeps refusing requests
              runbook: docs/operating/runbook.md#overloaded
      - {eval_time: 2m, alertname: Overloaded}
