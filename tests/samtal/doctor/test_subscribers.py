"""The doctor finds revoked systems on the broker, and queues that can stop all events."""

from typing import Any
from unittest.mock import Mock

import click
import pytest

from samtal.broker import users
from samtal.broker.rabbitmq_subscribers import Grant, read_grants
from samtal.doctor.management import check_overflow, check_users


def management_with(answers: dict[str, list[dict[str, Any]]]) -> Mock:
    return Mock(vhost="/", get=lambda *path: answers.get(" ".join(path)))


def test_broker_user_with_more_access_than_its_connection_is_named() -> None:
    events = ["campaign.area_assigned.v1", "campaign.conversation_logged.v2"]
    names = ("atlas", "distrusted", "narrowed", "reused", "revoked")
    everyone = [users.subscriber(name, events, is_trusted=name == "distrusted") for name in names]
    definitions = users.definitions("/", everyone, {})
    management = management_with(
        {
            "policies /": [{"name": f"subscriber-{name}"} for name in names],
            "vhosts / permissions": definitions["permissions"],
            "vhosts / topic-permissions": definitions["topic_permissions"],
        }
    )
    granted = {"atlas": events, "distrusted": events, "narrowed": events[:1], "reused": []}
    connections = [{"name": name, "scopes": [], "events": granted[name]} for name in granted]
    client = Mock(get_once=Mock(return_value={"items": connections}))
    commands = f"run: {'; '.join(f'samtal subscriber remove {name}' for name in names[1:])}$"
    with pytest.raises(click.ClickException, match=commands):
        check_users(management, client)
    client.get_once.side_effect = click.ClickException("access does not answer")
    assert check_users(management, client).startswith("not checked")


def test_trusted_user_that_lost_its_topic_permissions_exceeds_its_grant() -> None:
    grant = Grant(frozenset({"campaign.area_assigned.v1"}), is_trusted=True)
    user = users.subscriber("atlas", grant.events, is_trusted=True)
    definitions = users.definitions("/", [user], {}) | {"policies": [{"name": "subscriber-atlas"}]}
    assert read_grants(definitions) == {"atlas": grant}
    assert read_grants(definitions | {"topic_permissions": []})["atlas"].exceeds(grant)


def test_foreign_queue_that_refuses_events_is_named() -> None:
    refusing, bound = {"x-overflow": "reject-publish"}, [{"source": "a.events", "routing_key": "#"}]
    queues = [{"name": "mail.subscription", "arguments": refusing}, {"name": "atlas"}]
    answers: dict[str, list[dict[str, Any]]] = {"queues /": queues}
    answers |= {f"queues / {name} bindings": bound for name in ("mail.subscription", "atlas", "b")}
    assert check_overflow(management_with(answers)) == "none refuses events"
    queues.append({"name": "b", "arguments": refusing})
    with pytest.raises(click.ClickException, match="the queue 'b' has x-overflow"):
        check_overflow(management_with(answers))
