"""Finds webhooks whose delivery has stopped."""

from collections.abc import Iterator

import click

from infra.config import Config
from samtal.doctor.finding import Finding
from samtal.integrations.webhook import client


def findings(settings: Config) -> Iterator[Finding]:
    try:
        webhooks = client(settings).get_once("access", "/webhooks")["items"]
    except click.ClickException:
        return  # The checks of access and its database name the cause.
    for webhook in webhooks:
        name, feeds = webhook["name"], webhook["feeds"]
        failing = {f"{f['source']} ({f['error']})": f for f in feeds if f["failures"]}
        stopped = [text for text, feed in failing.items() if feed["is_stopped"]]
        text = f"failed, and is retried: {', '.join(failing)}" if failing else "no failed delivery"
        if stopped:
            text = (
                f"stopped: {', '.join(stopped)}. Solve the problem, then run: "
                f"samtal webhook replay {name}"
            )
        yield Finding(not stopped, f"webhook {name}", text)
