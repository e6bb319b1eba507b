"""The doctor finds revoked systems on the broker, and queues that can stop all events."""

from typing import Any
from unittest.mock import Mock

import click
import pytest

from samtal.doctor.management import check_overflow, check_users


def management_with(answers: dict[str, list[dict[str, Any]]]) -> Mock:
    return Mock(vhost="/", get=lambda *path: answers.get(" ".join(path)))


def test_broker_user_of_a_revoked_connection_is_named() -> None:
    names = ("atlas", "reused", "ticker")
    policies = [{"name": f"subscriber-{name}", "definition": {"max-length": 9}} for name in names]
    management = management_with({"policies /": policies})
    connections = [{"name": "atlas", "scopes": ["events:read"]}, {"name": "reused", "scopes": []}]
    client = Mock(get_once=Mock(return_value={"items": connections}))
    commands = "run: samtal subscriber remove reused; samtal subscriber remove ticker$"
    with pytest.raises(click.ClickException, match=commands):
        check_users(management, client)
    client.get_once.side_effect = click.ClickException("access does not answer")
    assert check_users(management, client).startswith("not checked")


def test_foreign_queue_that_refuses_events_is_named() -> None:
    refusing, bound = {"x-overflow": "reject-publish"}, [{"source": "a.events", "routing_key": "#"}]
    queues = [{"name": "mail.subscription", "arguments": refusing}, {"name": "atlas"}]
    answers: dict[str, list[dict[str, Any]]] = {"queues /": queues}
    answers |= {f"queues / {name} bindings": bound for name in ("mail.subscription", "atlas", "b")}
    assert check_overflow(management_with(answers)) == "none refuses events"
    queues.append({"name": "b", "arguments": refusing})
    with pytest.raises(click.ClickException, match="the queue 'b' has x-overflow"):
        check_overflow(management_with(answers))
