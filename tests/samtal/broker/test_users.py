"""Tests for broker users' permission patterns and password hashing."""

import json
import re
from base64 import b64decode
from hashlib import sha256
from itertools import product
from pathlib import Path
from uuid import uuid4

import pytest
from click.testing import CliRunner, Result

from infra.config import SERVICES
from samtal.broker import definitions_json, users
from samtal.broker.broker_definitions import command, own_users
from samtal.broker.rabbitmq_subscribers import STANDALONE_POLICY


def definitions(*arguments: str) -> Result:
    return CliRunner().invoke(command, arguments, catch_exceptions=False)


def reaches(pattern: str, *names: str) -> list[str]:
    return [name for name in names if re.search(pattern, name)]


def test_service_can_publish_only_to_its_own_exchange() -> None:
    user = users.service("campaign")
    exchanges = [f"{name}.events" for name in SERVICES]
    assert reaches(user.write, *exchanges) == ["campaign.events"]
    assert reaches(user.configure, *exchanges) == ["campaign.events"]
    assert reaches(user.read, *exchanges) == [e for e in exchanges if e != "campaign.events"]


@pytest.mark.parametrize(
    "user", [users.service("campaign"), users.subscriber("atlas", is_trusted=True)]
)
def test_services_and_subscribers_cannot_write_to_default_exchange(
    user: users.User,
) -> None:
    assert reaches(user.write, "", "amq.default", "metrics.subscription") == []


def test_trusted_subscriber_can_access_only_its_own_queues() -> None:
    user = users.subscriber("atlas", is_trusted=True)
    own = ["atlas", "atlas.door", "evt-campaign-conversation_logged.v2--atlas.heard"]
    others = ["atlas2", "atlasx.door", "an.atlas", "evt-campaign-conversation_logged--at.atlas"]
    assert reaches(user.configure, *own, *others) == own
    assert reaches(user.write, *own, *others) == own
    assert reaches(user.read, *own, *others) == own


@pytest.mark.parametrize(
    "name",
    [
        "metrics",
        "rpc",
        "amq",
        "samtal",
        "evt",
        "nameko",
        "a.b",
        "A",
        "",
        "a-b",
        ".*",
        "a\n",
        "standalone_rpc_proxy",
        "standalone_rpc_client",
    ],
)
def test_reserved_or_malformed_user_name_is_rejected(name: str) -> None:
    with pytest.raises(ValueError, match="small letters"):
        users.subscriber(name)


def test_subscriber_has_no_permission_on_our_rpc() -> None:
    user = users.subscriber("atlas", is_trusted=True)
    key = uuid4()
    own = ["atlas.rpc", "atlas.events", "rpc-atlas", f"rpc.reply-atlas-{key}"]
    others = ["nameko-rpc", "rpc-metrics", f"rpc.reply-access-{key}", "ticker.rpc", "ticker.events"]
    for pattern in (user.configure, user.write, user.read):
        assert reaches(pattern, *own, *others) == own


@pytest.mark.parametrize("client", ["standalone_rpc_proxy", "standalone_rpc_client"])
def test_standalone_reply_queue_is_for_trusted_users_and_expires(client: str) -> None:
    trusted = users.subscriber("atlas", is_trusted=True)
    queue = f"rpc.reply-{client}-{uuid4()}"
    for pattern in (trusted.configure, trusted.write, trusted.read):
        assert reaches(pattern, queue, f"rpc.reply-{client}-guessable") == [queue]
    assert not reaches(users.subscriber("atlas").read, queue)
    assert reaches(str(STANDALONE_POLICY["pattern"]), queue)


@pytest.mark.slow
def test_no_name_belongs_to_two_users() -> None:
    names = ["a", "a_b", "b", "events", "reply", "subscription", "standalone"]
    ours = "|".join(users.service(name).configure for name in SERVICES)
    patterns = [ours, *(users.subscriber(name, is_trusted=True).configure for name in names)]
    words = [*names, "rpc", "evt", "mail", "nameko"]
    parts = [word + separator for word in words for separator in (".", "-", "--")]
    for *beginning, end in product(["", "evt-a-", *parts], ["", *parts], parts, ["a", "rpc"]):
        name = "".join(beginning) + end
        assert sum(bool(re.search(pattern, name)) for pattern in patterns) <= 1, name


def test_password_is_stored_as_salted_hash() -> None:
    decoded = b64decode(definitions_json.hashed("open sesame"))
    assert decoded[4:] == sha256(decoded[:4] + b"open sesame").digest()
    assert definitions_json.hashed("open sesame") != definitions_json.hashed("open sesame")


def test_user_without_password_is_not_created(tmp_path: Path) -> None:
    (tmp_path / "mail").write_text("open sesame\n", encoding="utf-8")
    arguments = ["--passwords", str(tmp_path)]
    document = json.loads(definitions(*arguments).stdout)
    (user,) = document["users"]
    assert user["name"] == "mail"
    assert user["tags"] == ""
    assert [permission["user"] for permission in document["permissions"]] == ["samtal", *SERVICES]
    (tmp_path / "atlas").write_text("open sesame\n", encoding="utf-8")
    unknown = definitions(*arguments)
    assert unknown.exit_code
    assert "a password for atlas, but there is no such user" in unknown.stderr


def test_empty_password_is_rejected(tmp_path: Path) -> None:
    (tmp_path / "metrics").write_text("\n", encoding="utf-8")
    refused = definitions("--passwords", str(tmp_path))
    assert refused.exit_code
    assert "empty password for metrics" in refused.stderr


def test_definitions_contain_no_queues() -> None:
    document = definitions_json.definitions("samtal", own_users(), {})
    kinds = {"vhosts", "permissions", "topic_permissions", "exchanges", "bindings", "policies"}
    assert set(document) == kinds
