"""The doctor finds a service's user of the broker that may do more or less than it should."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from infra import config
from infra.config import SERVICES
from infra.rabbitmq import users
from infra.rabbitmq.users import User
from samtal.broker_definitions import own_users
from samtal.doctor import broker as doctor
from samtal.management_api import ManagementApi
from tests.process import DATA_KEY, TOKEN_KEY
from tests.servers import RabbitServer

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
    """Of a virtual host that one common user may enter, and nobody else."""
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
    found = ManagementApi(config.load())
    allow(found, User("guest", ".*", ".*", ".*"))
    yield found
    found.delete("vhosts", VHOST)


def allow(management: ManagementApi, *everyone: User) -> None:
    """Load what `samtal broker-definitions` prints of them, as the doctor advises."""
    passwords = {user.name: f"of {user.name}" for user in everyone if user.name != "guest"}
    management.load(users.definitions(VHOST, everyone, passwords))


def said(*, ok: bool) -> dict[str, str]:
    """What the doctor says of permissions that are well, or are not."""
    found = [each for each in doctor.findings(config.load()) if "permissions" in each.name]
    return {each.name: each.text for each in found if each.ok == ok}


def test_nothing_is_said_where_all_use_one_user(management: ManagementApi) -> None:
    assert said(ok=True) == said(ok=False) == {}
    allow(management, *own_users())
    assert said(ok=True) == RIGHT


def test_a_user_that_may_do_more_or_less_is_found(management: ManagementApi) -> None:
    allow(management, *own_users())
    allow(management, User("campaign", ".*", ".*", ".*"))
    management.delete("permissions", VHOST, "training")
    management.delete("topic-permissions", VHOST, "metrics")
    names, keys = "configure, write, read", "write by key on nameko-rpc, read by key on nameko-rpc"
    assert said(ok=False) == {
        f"{name} permissions": f"{what} of the user {name} differ. Run: {HELP}"
        for name, what in {"campaign": names, "training": names, "metrics": keys}.items()
    }
    allow(management, *own_users())
    assert said(ok=True) == RIGHT


def test_a_limit_that_loading_would_leave_is_cleared_first(
    management: ManagementApi, broker: RabbitServer
) -> None:
    allow(management, *own_users())
    limited = users.Topics("metrics.events", "^$", "^$")
    allow(management, User("campaign", "^$", "^$", "^$", limited))
    clear = ["clear_topic_permissions", "-p", VHOST, "campaign"]
    assert f"Run: rabbitmqctl {' '.join(clear)}; {HELP}" in said(ok=False)["campaign permissions"]
    broker.ctl(*clear)
    allow(management, *own_users())
    assert said(ok=True) == RIGHT
