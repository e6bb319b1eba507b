"""Finds webhooks whose delivery has stopped."""

from collections.abc import Iterator
from itertools import groupby

from sqlalchemy import select
from sqlalchemy.exc import SQLAlchemyError

from infra.config import Config
from samtal.doctor.finding import Finding
from samtal.migrate import first_line
from samtal.webhook import store
from samtal.webhook.store import FeedPosition


def findings(settings: Config) -> Iterator[Finding]:
    query = select(FeedPosition).order_by(FeedPosition.webhook, FeedPosition.source)
    try:
        if not store.exists(settings):
            return
        with store.open_database(settings).read_only() as session:
            positions = list(session.scalars(query))
    except SQLAlchemyError as error:
        # This is not a failure: an installation without webhooks needs no webhook database.
        yield Finding(True, "webhooks", f"none, or not readable: {first_line(error)}")
        return
    for name, feeds in groupby(positions, lambda position: position.webhook):
        failing = {f"{feed.source} ({feed.error})": feed for feed in feeds if feed.failures}
        stopped = [text for text, feed in failing.items() if feed.is_stopped]
        text = f"failed, and is retried: {', '.join(failing)}" if failing else "no failed delivery"
        if stopped:
            text = (
                f"stopped: {', '.join(stopped)}. Solve the problem, then run: "
                f"samtal webhook replay {name}"
            )
        yield Finding(not stopped, f"webhook {name}", text)
