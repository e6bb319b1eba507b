"""Finds webhooks that keep failing or have stopped, and suspended connections and webhooks."""

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta

from infra.config import Config
from infra.localisation import clock
from samtal.client import Json
from samtal.doctor.finding import Finding
from samtal.integrations.webhook import client

PATIENCE = timedelta(minutes=45)
"""How long a webhook may fail before the operator is told.

The fifth attempt comes after 36 minutes, so a receiver that is back by then causes no mail.
"""


def findings(settings: Config) -> Iterator[Finding]:
    connections = client(settings).get_once("access", "/connections")["items"]
    webhooks = client(settings).get_once("access", "/webhooks")["items"]
    for name in (connection["name"] for connection in connections if connection["suspended_at"]):
        yield _suspension(f"connection {name}", f"samtal connection change {name} --new-secret")
    for webhook in webhooks:
        name = webhook["name"]
        if webhook["suspended_at"]:
            yield _suspension(f"webhook {name}", f"samtal webhook rotate-secret {name}")
        else:
            yield _check_deliveries(name, webhook["feeds"])


def _check_deliveries(name: str, feeds: Sequence[Json]) -> Finding:
    label = f"webhook {name}"
    failing = [feed for feed in feeds if feed["failures"]]
    remedy = f"Solve the problem, then run: samtal webhook replay {name}"
    if stopped := [feed for feed in failing if feed["is_stopped"]]:
        text = f"stopped: {_list_errors(stopped)}. {_trace(stopped)}{remedy}"
        return Finding(False, label, text, summary="stopped")
    # Another system's outage must not make Samtal itself count as unhealthy.
    if lasting := [feed for feed in failing if _keeps_failing(feed)]:
        text = f"keeps failing, and is retried: {_list_errors(lasting)}. {_trace(lasting)}{remedy}"
        return Finding(True, label, text, remark="to do", summary="keeps failing")
    if failing:
        text = f"failed, and is retried: {_list_errors(failing)}"
        return Finding(True, label, text, remark="note", summary=text)
    return Finding(True, label, "no failed delivery", summary="no failed delivery")


def _keeps_failing(feed: Json) -> bool:
    # During an upgrade, an older access may answer, which does not have the field.
    since = feed.get("failing_since")
    return since is not None and clock.now() - datetime.fromisoformat(since) >= PATIENCE


def _list_errors(feeds: Sequence[Json]) -> str:
    return ", ".join(f"{feed['source']} ({feed['error']})" for feed in feeds)


def _trace(feeds: Sequence[Json]) -> str:
    """Return a sentence about where the log has the failed attempts, if their request is known."""
    attempts = feeds[0].get("attempts")
    if not attempts or attempts[0]["error"] is None:
        return ""
    return f"See the attempts with `samtal logs follow {attempts[0]['request_id']}`. "


def _suspension(name: str, command: str) -> Finding:
    text = (
        "suspended by a restore, or because its owner is no longer a chair. Ask a chair to take it "
        "over or remove it, under Settings. If you know and trust the system, you can instead run: "
        f"{command}"
    )
    return Finding(False, name, text, summary="suspended")
