"""Finds webhooks whose delivery has stopped, and suspended connections and webhooks."""

from collections.abc import Iterator

import click

from infra.config import Config
from samtal.doctor.finding import Finding
from samtal.integrations.webhook import client


def findings(settings: Config) -> Iterator[Finding]:
    try:
        connections = client(settings).get_once("access", "/connections")["items"]
        webhooks = client(settings).get_once("access", "/webhooks")["items"]
    except click.ClickException:
        return  # The checks of access and its database name the cause.
    for name in (connection["name"] for connection in connections if connection["suspended_at"]):
        yield _suspension(f"connection {name}", f"samtal connection change {name} --new-secret")
    for webhook in webhooks:
        name = webhook["name"]
        feeds = webhook["feeds"]
        if webhook["suspended_at"]:
            yield _suspension(f"webhook {name}", f"samtal webhook rotate-secret {name}")
            continue
        failing = {f"{f['source']} ({f['error']})": f for f in feeds if f["failures"]}
        stopped = [text for text, feed in failing.items() if feed["is_stopped"]]
        text = f"failed, and is retried: {', '.join(failing)}" if failing else "no failed delivery"
        summary = "stopped" if stopped else text
        if stopped:
            text = (
                f"stopped: {', '.join(stopped)}. Solve the problem, then run: "
                f"samtal webhook replay {name}"
            )
        finding = Finding(not stopped, f"webhook {name}", text, summary=summary)
        # Another system's short outage must not make Samtal itself count as unhealthy.
        yield finding._replace(remark="note") if failing and not stopped else finding


def _suspension(name: str, command: str) -> Finding:
    text = (
        "suspended by a restore, or because its owner is no longer a chair. Ask a chair to take it "
        "over or remove it, under Settings. If you know and trust the system, you can instead run: "
        f"{command}"
    )
    return Finding(False, name, text, summary="suspended")
