"""The operator manages connections by command."""

import requests

from tests.samtal.in_process import operate
from tests.support.process import Running


def fetch_token(output: str) -> requests.Response:
    values = dict(line.split("=", 1) for line in output.splitlines())
    credentials, form = (values["CLIENT_ID"], values["CLIENT_SECRET"]), "client_credentials"
    return requests.post(values["TOKEN_URL"], {"grant_type": form}, auth=credentials, timeout=90)


def test_connection_is_added_listed_changed_and_revoked(running: Running) -> None:
    add = ("connection", "add", "atlas", "--scope", "events:read metrics:read")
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


def test_misspelt_scope_lists_the_scopes(running: Running) -> None:
    refusal = operate(running, "connection", "add", "atlas", "--scope", "members", ok=False)
    assert "membership:read" in refusal.stderr
