"""The Prometheus metrics of every service. Labels hold no personal data.

Alerts and dashboards may use no others.
"""

from prometheus_client import Counter, Gauge, Histogram, disable_created_metrics

# The `_created` series make up a third of the output, and no query uses them.
disable_created_metrics()  # type: ignore[no-untyped-call]

REQUESTS = Histogram(
    "samtal_http_request_seconds",
    "Time to answer a request or an RPC call",
    ["service", "route", "status"],
    buckets=(0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5),
)
HANDLED = Counter("samtal_events_handled_total", "Events handled", ["subscription", "seen"])
DEAD_LETTERED = Counter(
    "samtal_events_dead_lettered_total", "Events that became dead letters", ["subscription"]
)
REDELIVERED = Counter(
    "samtal_events_redelivered_total", "Messages that the broker redelivered", ["subscription"]
)
SEQUENCED = Counter("samtal_events_sequenced_total", "Events given a position", ["service"])
PUBLISHED = Counter("samtal_events_published_total", "Events the broker confirmed", ["service"])
LOG_WRITE_FAILURES = Counter("samtal_log_write_failures_total", "Log lines that were not written")

OUTBOX = Gauge("samtal_outbox_events", "Events committed but not yet published", ["service"])
OUTBOX_AGE = Gauge("samtal_outbox_age_seconds", "Age of the oldest of them", ["service"])
LAG = Gauge("samtal_feed_lag_events", "Events not yet handled", ["subscription", "source"])
LAG_AGE = Gauge("samtal_feed_lag_seconds", "Age of the oldest of them", ["subscription", "source"])
DEAD_LETTERS = Gauge(
    "samtal_dead_letters", "Failed events, with or without retries left", ["subscription", "state"]
)
LOST = Gauge(
    "samtal_lost_events",
    "Handled events that their publisher has lost, until they are acknowledged",
    ["subscription"],
)
JOB_FAULT = Gauge(
    "samtal_job_fault",
    "1 while a job keeps failing, keeps skipping a record or has stalled",
    ["service", "name"],
)
DATABASE_UP = Gauge("samtal_database_up", "1 while the service's database answers", ["service"])
CONNECTIONS = Gauge(
    "samtal_database_connections", "Connections with an open transaction", ["service"]
)
WAITING = Gauge("samtal_database_waiting", "Transactions waiting for a connection", ["service"])
OVERLOADED = Gauge("samtal_overloaded", "1 while a lasting overload goes on", ["service"])
LOOP_DELAY = Histogram(
    "samtal_loop_delay_seconds",
    "Delay of the event loop",
    buckets=(0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5),
)
