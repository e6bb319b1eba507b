"""The operator manages connections by command."""

import pytest
import requests

from infra.contracts.public_events import PUBLIC_EVENTS
from tests.samtal.in_process import operate
from tests.support.process import ServiceProcess, eventually


def fetch_token(output: str) -> requests.Response:
    values = dict(line.split("=", 1) for line in output.splitlines())
    credentials = (values["CLIENT_ID"], values["CLIENT_SECRET"])
    form = "client_credentials"
    return requests.post(values["TOKEN_URL"], {"grant_type": form}, auth=credentials, timeout=90)


def test_connection_is_added_listed_changed_and_revoked(running: ServiceProcess) -> None:
    add = (
        "connection",
        "add",
        "atlas",
        "--scope",
        "events:read metrics:read",
        "--events",
        "metrics",
    )
    first = operate(running, *add).stdout
    assert "never" in operate(running, "connection", "list").stdout
    assert "has this name already" in operate(running, *add, ok=False).stderr
    assert fetch_token(first).json()["scope"] == "events:read metrics:read"
    assert "never" not in operate(running, "connection", "list").stdout

    operate(running, "connection", "change", "atlas", "--scope", "campaign:read")
    second = operate(running, "connection", "change", "atlas", "--new-secret").stdout
    assert fetch_token(first).status_code == 401
    assert fetch_token(second).json()["scope"] == "campaign:read"

    operate(running, "connection", "revoke", "atlas")
    assert fetch_token(second).status_code == 401
    assert "no connection" in operate(running, "connection", "revoke", "atlas", ok=False).stderr


@pytest.mark.parametrize("half", [("--scope", "events:read"), ("--events", "campaign")])
def test_feeds_need_both_the_scope_and_events(
    running: ServiceProcess, half: tuple[str, str]
) -> None:
    assert "use both" in operate(running, "connection", "add", "half", *half, ok=False).stderr


def test_connection_and_token_read_only_their_events(running: ServiceProcess) -> None:
    def read_types(token: str) -> set[str]:
        response = running.call("GET", "membership", "/events", token=token)
        assert response.status_code in (200, 403)
        return {event["type"] for event in response.json().get("items", [])}

    registered = "membership.unit_registered.v1"
    grant = ("--scope", "events:read", "--events")
    printed = operate(running, "connection", "add", "reader", *grant, registered).stdout
    token = fetch_token(printed).json()["access_token"]
    assert eventually(lambda: read_types(token), "the units are published") == {registered}

    operate(running, "connection", "change", "reader", "--events", "membership.member_erased")
    assert registered not in read_types(fetch_token(printed).json()["access_token"])
    assert not read_types(operate(running, "token", *grant, "campaign").stdout.strip())

    # The gateway and the services accept header lines of up to 8 kB.
    token = operate(running, "token", *grant, ",".join(PUBLIC_EVENTS)).stdout.strip()
    assert registered in read_types(token)
    operate(running, "connection", "revoke", "reader")


def test_misspelt_scope_lists_the_scopes(running: ServiceProcess) -> None:
    refusal = operate(running, "connection", "add", "atlas", "--scope", "members", ok=False)
    assert "membership:read" in refusal.stderr
