"""Compares the services' permissions on the broker with the expected ones."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import click

from infra.config import SERVICES, Config
from infra.transport.rabbitmq.topology import SPARE_RPC_EXCHANGE
from samtal.broker import definitions_json, users
from samtal.broker.management_api import ManagementApi
from samtal.doctor.finding import Finding

KINDS = ("configure", "write", "read")


def findings(settings: Config) -> Iterator[Finding]:
    """Yield one permission finding per service, and a note if the spare queues lack their policy.

    Yields nothing if the management API is not configured or all services share one user.
    """
    if settings.broker_api is None:
        return
    management = ManagementApi(settings)
    vhost = management.vhost
    try:
        permissions = management.get("vhosts", vhost, "permissions") or []
        permissions += management.get("vhosts", vhost, "topic-permissions") or []
        policy = management.get("policies", vhost, SPARE_RPC_EXCHANGE)
    except click.ClickException as error:
        yield Finding(False, "permissions", error.message)
        return
    if any(permission["user"] in SERVICES for permission in permissions):
        for service in SERVICES:
            yield _compare(service, vhost, permissions)
        if policy is None:
            text = "it is missing, so a lost node stops calls. Import `samtal broker-definitions`"
            yield Finding(True, f"policy {SPARE_RPC_EXCHANGE}", text, remark="note")


def _compare(service: str, vhost: str, permissions: Iterable[Mapping[str, Any]]) -> Finding:
    definitions = definitions_json.definitions(vhost, [users.service(service)], {})
    expected = _patterns([*definitions["permissions"], *definitions["topic_permissions"]])
    actual = _patterns(permission for permission in permissions if permission["user"] == service)
    wrong = [kind for kind in {**expected, **actual} if actual.get(kind) != expected.get(kind)]
    if not wrong:
        return Finding(True, f"{service} permissions", "correct")
    # Importing definitions never removes permissions, so clear unexpected topic permissions first.
    clear = ""
    if actual.keys() - expected.keys():
        clear = f"rabbitmqctl clear_topic_permissions -p {vhost} {service}; "
    text = (
        f"{', '.join(wrong)} of the user {service} differ. Run: {clear}"
        f"samtal broker-definitions --vhost {vhost} > definitions.json; "
        "rabbitmqctl import_definitions definitions.json"
    )
    return Finding(False, f"{service} permissions", text)


def _patterns(permissions: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """Return a dict that maps each permission name to its regex.

    The names are "configure", "write" and "read". A topic permission has a name such as "write by
    key on <exchange>".
    """
    return {
        f"{kind} by key on {row['exchange']}" if "exchange" in row else kind: row[kind]
        for row in permissions
        for kind in KINDS
        if kind in row
    }
