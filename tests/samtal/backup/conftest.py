"""An installation on PostgreSQL and RabbitMQ, to back up and restore."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from infra.config import SERVICES
from tests.samtal.backup.installation import Installation
from tests.samtal.broker_admin import manage
from tests.servers import PostgresServer, RabbitServer
from tests.servers.postgres import install_clients

VHOST = "backup"
DATABASES = [f"backup_{name}" for name in SERVICES]


@pytest.fixture
def real_installation(
    tmp_path: Path, broker: RabbitServer, databases: PostgresServer
) -> Iterator[Installation]:
    """An empty installation, with client programs in the version of the server."""
    install_clients(tmp_path)
    databases.create_databases(DATABASES)
    samtal = Installation(
        tmp_path / "var",
        {
            "SAMTAL_AMQP_URI": f"{broker.uri}{VHOST}",
            "SAMTAL_BROKER_API": broker.api,
            "SAMTAL_DATABASE_URL": databases.url("backup_{service}"),
            "PATH": f"{tmp_path}:{os.environ['PATH']}",
        },
    )
    manage(broker, "PUT", f"vhosts/{VHOST}")
    yield samtal
    manage(broker, "DELETE", f"vhosts/{VHOST}")
    databases.execute(*(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)" for name in DATABASES))
