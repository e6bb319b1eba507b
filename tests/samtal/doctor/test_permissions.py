"""Tests that `samtal doctor` detects service users with wrong broker permissions."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from infra import config
from infra.config import SERVICES
from samtal.broker import definitions_json, users
from samtal.broker.broker_definitions import own_users
from samtal.broker.management_api import ManagementApi
from samtal.broker.users import User
from samtal.doctor import broker as doctor
from tests.servers import RabbitServer
from tests.support.process import DATA_KEY, TOKEN_KEY

pytestmark = [pytest.mark.slow, pytest.mark.extended]
VHOST = "drifting"
RIGHT = {f"{service} permissions": "correct" for service in SERVICES}
HELP = (
    f"samtal broker-definitions --vhost {VHOST} > definitions.json; "
    "rabbitmqctl import_definitions definitions.json"
)


@pytest.fixture
def management(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, broker: RabbitServer
) -> Iterator[ManagementApi]:
    """The management API of a virtual host that only the `guest` user can access."""
    env = {
        "SAMTAL_HOME": str(tmp_path),
        "SAMTAL_TOKEN_KEY": TOKEN_KEY,
        "SAMTAL_DATA_KEY": DATA_KEY,
        "SAMTAL_AMQP_URI": f"{broker.uri}{VHOST}",
        "SAMTAL_DATABASE_URL": "postgresql://nowhere/{service}",
        "SAMTAL_BROKER_API": broker.api,
    }
    for name, value in env.items():
        monkeypatch.setenv(name, value)
    result = ManagementApi(config.load())
    allow(result, User("guest", ".*", ".*", ".*"))
    yield result
    result.delete("vhosts", VHOST)


def allow(management: ManagementApi, *everyone: User) -> None:
    """Give the users their broker permissions by importing RabbitMQ definitions."""
    passwords = {user.name: f"of {user.name}" for user in everyone if user.name != "guest"}
    management.load(definitions_json.definitions(VHOST, everyone, passwords))


def said(*, ok: bool) -> dict[str, str]:
    """Return the messages of the permission checks that passed, keyed by check name.

    With `ok=False`, returns those of the checks that failed.
    """
    result = [
        finding for finding in doctor.findings(config.load()) if "permissions" in finding.name
    ]
    return {finding.name: finding.text for finding in result if finding.ok == ok}


def test_permissions_check_is_skipped_if_services_share_user(management: ManagementApi) -> None:
    assert said(ok=True) == said(ok=False) == {}
    allow(management, *own_users())
    assert said(ok=True) == RIGHT


def test_extra_or_missing_permissions_are_reported(management: ManagementApi) -> None:
    allow(management, *own_users())
    allow(management, User("campaign", ".*", ".*", ".*"))
    management.delete("permissions", VHOST, "training")
    management.delete("topic-permissions", VHOST, "metrics")
    names = "configure, write, read"
    keys = "write by key on nameko-rpc, read by key on nameko-rpc"
    assert said(ok=False) == {
        f"{name} permissions": f"{what} of the user {name} differ. Run: {HELP}"
        for name, what in {"campaign": names, "training": names, "metrics": keys}.items()
    }
    allow(management, *own_users())
    assert said(ok=True) == RIGHT


def test_suggested_fix_clears_unexpected_topic_permissions(
    management: ManagementApi, broker: RabbitServer
) -> None:
    allow(management, *own_users())
    limited = users.Topics("metrics.events", "^$", "^$")
    allow(management, User("campaign", "^$", "^$", "^$", [limited]))
    clear = ["clear_topic_permissions", "-p", VHOST, "campaign"]
    assert f"Run: rabbitmqctl {' '.join(clear)}; {HELP}" in said(ok=False)["campaign permissions"]
    broker.ctl(*clear)
    allow(management, *own_users())
    assert said(ok=True) == RIGHT
