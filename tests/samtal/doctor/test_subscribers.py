"""The doctor finds revoked systems on the broker, and queues that can stop all events."""

from typing import Any
from unittest.mock import Mock

import click
import pytest

from samtal.broker import definitions_json, users
from samtal.broker.rabbitmq_subscribers import (
    SUBSCRIBER_SCOPE,
    TRUSTED_SCOPE,
    Grant,
    SubscriberQueue,
    read_grants,
)
from samtal.doctor.management import _check_cluster, check_overflow
from samtal.doctor.subscribers import check_users, find_cut_off


def management_with(answers: dict[str, list[dict[str, Any]]]) -> Mock:
    return Mock(vhost="/", get=lambda *path: answers.get(" ".join(path)))


def test_broker_user_with_more_access_than_its_connection_is_named() -> None:
    events = ["campaign.area_assigned.v1", "campaign.conversation_logged.v2"]
    names = (
        "atlas",
        "distrusted",
        "narrowed",
        "reused",
        "revoked",
        "suspended",
        "unit",
        "unscoped",
    )
    everyone = [users.subscriber(name, events, is_trusted=name == "distrusted") for name in names]
    definitions = definitions_json.definitions("/", everyone, {})
    management = management_with(
        {
            "policies /": [{"name": f"subscriber-{name}"} for name in names],
            "vhosts / permissions": definitions["permissions"],
            "vhosts / topic-permissions": definitions["topic_permissions"],
        }
    )
    granted = {"atlas": events, "distrusted": events, "narrowed": events[:1], "reused": []}
    usual = {"scopes": [SUBSCRIBER_SCOPE], "events": events, "unit": "SE", "suspended_at": None}
    connections: list[dict[str, Any]] = [
        usual | {"name": name, "events": granted[name]} for name in granted
    ]
    connections += [
        usual | {"name": "suspended", "suspended_at": "2026-05-04T12:00Z"},
        usual | {"name": "unit", "unit": "1280"},
        usual | {"name": "unscoped", "scopes": ["events:read"]},
    ]
    client = Mock(get_once=Mock(return_value={"items": connections}))
    commands = f"run: {'; '.join(f'samtal subscriber remove {name}' for name in names[1:])}$"
    with pytest.raises(click.ClickException, match=commands):
        check_users(management, client)
    client.get_once.side_effect = click.ClickException("access does not answer")
    assert check_users(management, client).startswith("not checked")


def test_trusted_user_that_lost_its_topic_permissions_exceeds_its_grant() -> None:
    grant = Grant(frozenset({"campaign.area_assigned.v1"}), is_trusted=True)
    user = users.subscriber("atlas", grant.events, is_trusted=True)
    definitions = definitions_json.definitions("/", [user], {}) | {
        "policies": [{"name": "subscriber-atlas"}]
    }
    assert read_grants(definitions) == {"atlas": grant}
    assert read_grants(definitions | {"topic_permissions": []})["atlas"].exceeds(grant)


def test_subscriber_without_its_bindings_or_its_user_is_named() -> None:
    events = ["campaign.area_assigned.v1", "membership.member_joined.v2"]
    default = [SUBSCRIBER_SCOPE]
    trusted = [SUBSCRIBER_SCOPE, TRUSTED_SCOPE]
    scopes = dict.fromkeys(("atlas", "half", "unbound", "queueless", "wiped"), default)
    scopes |= {
        "caller": trusted,
        "deaf": trusted,
        "parker": trusted,
        "rpc": trusted,
        "reader": ["events:read"],
    }
    connections = [
        {"name": name, "scopes": scopes[name], "events": events, "suspended_at": None}
        for name in scopes
    ]
    next(connection for connection in connections if connection["name"] == "rpc")["events"] = []
    keys = ["campaign.area_assigned", "membership.member_joined.v2"]
    bound = {"atlas": keys, "half": keys[:1], "unbound": [], "deaf": [], "parker": keys, "rpc": []}
    queues = [SubscriberQueue(name, name, bound[name], 0, 0, 9) for name in bound]
    queues.append(SubscriberQueue("parker", "parker.parked", [], 0, 0, 9))
    found = find_cut_off(connections, scopes.keys() - {"wiped", "reader"}, queues)
    texts = {
        finding.name.removeprefix("subscriber "): finding.text
        for finding in found
        if not finding.ok
    }
    assert set(texts) == {"half", "unbound", "queueless", "wiped", "deaf"}
    assert "broker user" in texts["wiped"]
    assert "samtal subscriber add half." in texts["half"]
    assert "samtal subscriber add deaf --trusted." in texts["deaf"]


def test_foreign_queue_that_refuses_events_is_named() -> None:
    refusing = {"x-overflow": "reject-publish"}
    bound = [{"source": "a.events", "routing_key": "#"}]
    queues = [{"name": "mail.subscription", "arguments": refusing}, {"name": "atlas"}]
    answers: dict[str, list[dict[str, Any]]] = {"queues /": queues}
    answers |= {f"queues / {name} bindings": bound for name in ("mail.subscription", "atlas", "b")}
    assert check_overflow(management_with(answers)) == "none refuses events"
    queues.append({"name": "b", "arguments": refusing})
    with pytest.raises(click.ClickException, match="the queue 'b' has x-overflow"):
        check_overflow(management_with(answers))


def test_cluster_is_not_checked_if_the_broker_lists_no_nodes() -> None:
    text = _check_cluster(management_with({"nodes": []}), ["first", "second"])
    assert text.startswith("not checked")
