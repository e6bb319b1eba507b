"""Tests for broker users' permission patterns and password hashing."""

import json
import re
from base64 import b64decode
from hashlib import sha256
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from infra.config import SERVICES
from infra.rabbitmq import users
from samtal.broker_definitions import command, external_users, own_users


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


@pytest.mark.parametrize("user", [users.service("campaign"), users.subscriber("atlas")])
def test_services_and_subscribers_cannot_write_to_default_exchange(
    user: users.User,
) -> None:
    assert reaches(user.write, "", "amq.default", "metrics.subscription") == []


def test_subscriber_can_access_only_its_own_queues() -> None:
    user = users.subscriber("atlas")
    own = ["atlas", "atlas.door", "evt-campaign-conversation_logged.v2--atlas.heard"]
    others = ["atlas2", "atlasx.door", "an.atlas", "evt-campaign-conversation_logged--at.atlas"]
    assert reaches(user.configure, *own, *others) == own
    assert reaches(user.write, *own, *others) == own
    assert reaches(user.read, *own, *others) == own


@pytest.mark.parametrize(
    "name", ["metrics", "rpc", "amq", "samtal", "evt", "nameko", "a.b", "A", "", "a-b", ".*"]
)
def test_reserved_or_malformed_user_name_is_rejected(name: str) -> None:
    with pytest.raises(ValueError, match="small letters"):
        users.subscriber(name)
    with pytest.raises(ValueError, match="small letters"):
        users.caller(name)
    refused = definitions("--subscriber", name)
    assert (refused.exit_code, refused.stdout) == (2, "")


def test_subscribing_caller_has_exactly_the_permissions_of_both() -> None:
    [user] = external_users(["atlas"], ["atlas"])
    own = ["atlas.door", "nameko-rpc", "rpc.reply-atlas-1"]
    others = ["", "amq.default", "rpc-metrics", "metrics.subscription", "campaign.events"]
    others.append("rpc.reply-access-1")
    assert reaches(user.configure, *own, *others) == own
    assert reaches(user.write, *own, *others) == own
    assert reaches(user.read, *own, *others) == [*own, "campaign.events"]
    assert user.topics == users.caller("atlas").topics


def test_password_is_stored_as_salted_hash() -> None:
    decoded = b64decode(users.hashed("open sesame"))
    assert decoded[4:] == sha256(decoded[:4] + b"open sesame").digest()
    assert users.hashed("open sesame") != users.hashed("open sesame")


def test_user_without_password_is_not_created(tmp_path: Path) -> None:
    (tmp_path / "atlas").write_text("open sesame\n", encoding="utf-8")
    arguments = ["--passwords", str(tmp_path)]
    document = json.loads(definitions(*arguments, "--subscriber", "atlas").stdout)
    (user,) = document["users"]
    assert (user["name"], user["tags"]) == ("atlas", "")
    assert [each["user"] for each in document["permissions"]] == ["samtal", *SERVICES, "atlas"]
    alone = json.loads(definitions(*arguments, "--others-only", "--subscriber=atlas").stdout)
    assert [each["user"] for each in alone["permissions"]] == ["atlas"]
    assert alone["topic_permissions"] == []
    unknown = definitions(*arguments)
    assert unknown.exit_code
    assert "a password for atlas, but there is no such user" in unknown.stderr


def test_empty_password_is_rejected(tmp_path: Path) -> None:
    (tmp_path / "metrics").write_text("\n", encoding="utf-8")
    refused = definitions("--passwords", str(tmp_path))
    assert refused.exit_code
    assert "empty password for metrics" in refused.stderr


def test_definitions_contain_no_queues() -> None:
    document = users.definitions("samtal", own_users(), {})
    assert {"vhosts", "permissions", "topic_permissions", "exchanges"} == set(document)
