"""The webhooks' metrics for Prometheus."""

from prometheus_client import Gauge
from sqlalchemy import select

from infra.database import Database
from infra.localisation import clock
from services.access.webhooks.deliverer import Deliverer
from services.access.webhooks.models import FeedPosition, Webhook

FAILURES = Gauge(
    "samtal_webhook_failures", "Attempts in a row that have failed", ["webhook", "source"]
)
LAG = Gauge(
    "samtal_webhook_lag_seconds",
    "Age of the next event to be sent to a webhook",
    ["webhook", "source"],
)
UNKNOWN = float("nan")


def read_webhook_gauges(database: Database, deliverer: Deliverer) -> None:
    """Update the gauges. A suspended webhook has none, because it has an alert of its own."""
    query = select(Webhook, FeedPosition).join(FeedPosition).where(Webhook.suspended_at.is_(None))
    with database.read_only() as session:
        rows = session.execute(query).all()
    FAILURES.clear()
    LAG.clear()
    # A scrape does not wait long for the feeds, so what needs none comes first.
    for webhook, feed in rows:
        FAILURES.labels(webhook.name, feed.source).set(feed.failures)
        LAG.labels(webhook.name, feed.source).set(UNKNOWN)
    for webhook, feed in rows:
        LAG.labels(webhook.name, feed.source).set(_lag_seconds(deliverer, webhook, feed))


def _lag_seconds(deliverer: Deliverer, webhook: Webhook, feed: FeedPosition) -> float:
    names = webhook.routing_keys(feed.source)
    if not names:
        return 0.0
    try:
        entries = deliverer.feed_of(feed.source).read(feed.position, 1, names, feed.epoch).entries
    except OSError:  # A feed logs its own outage.
        return UNKNOWN
    if not entries:
        return 0.0
    return max(0.0, (clock.now() - entries[0].time).total_seconds())
