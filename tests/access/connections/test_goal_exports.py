"""A spreadsheet fetches the goals with a connection's id and secret as Basic authentication."""

import csv
from datetime import timedelta
from uuid import uuid4

import pytest
import requests

from infra.core.errors import Unavailable
from infra.localisation import clock
from services.access.connections import goal_exports
from tests.access.client import ok
from tests.servers import free_ports
from tests.support.branches import unused_branch
from tests.support.workbooks import cells


def connect(system, scope="metrics:read", unit="SE"):
    """Create a connection, and return its id and secret."""
    connection = {"name": f"sheet_{uuid4().hex}", "secret": uuid4().hex}
    ok(
        system.call(
            "POST", "access", "/connections", connection | {"scopes": [scope], "unit": unit}
        )
    )
    return connection["name"], connection["secret"]


def fetch(system, credentials, path="goals.csv?unit=1280", **headers):
    url = f"{system.url('access')}/exports/{path}"
    return requests.get(url, auth=credentials, headers=headers, timeout=30)


def rows_by_goal(response, unit):
    assert response.status_code == 200, response.text
    rows = csv.DictReader(response.text.splitlines())
    return {row["key"]: row for row in rows if row["unit"] == unit}


def test_file_has_the_figures_of_the_day_asked_for(system):
    branch = unused_branch()
    day = clock.today() - timedelta(days=2)
    for held_on, count in ((day, 3), (day + timedelta(days=1), 4)):
        report = {"unit": branch, "arena": "door", "held_on": str(held_on), "count": count}
        ok(system.call("POST", "campaign", "/conversations", report))
    system.settle()
    credentials = connect(system)
    query = f"unit={branch}&as_of={day}"

    goals = rows_by_goal(fetch(system, credentials, f"goals.csv?{query}"), branch)
    header, *_ = cells(fetch(system, credentials, f"goals.xlsx?{query}").content)

    series = f"goals/conversations/series.csv?unit={branch}&step=week&from={day}"
    weeks = csv.DictReader(fetch(system, credentials, series).text.splitlines())

    assert sum(int(week["value"]) for week in weeks) == 7
    assert goals["conversations"]["value"] == "3"
    assert goals["conversations"]["as_of"] == str(day)
    assert goals["conversations"]["goal_name"] == "Väljarsamtal"
    assert goals["conversations"]["measure"] == "count"
    assert {goal["measure"] for goal in goals.values()} == {"count", "share"}
    assert header == list(goals["conversations"])
    assert header[-4:] == ["target_from", "as_of", "goal_name", "measure"]


def test_file_is_fetched_with_the_rights_of_the_connection(embedded):
    path = "goals.csv?unit=skane"
    for_party = rows_by_goal(fetch(embedded, connect(embedded), path), "skane")
    for_branch = rows_by_goal(fetch(embedded, connect(embedded, unit="1280"), path), "skane")

    assert for_party.keys() - for_branch.keys() == {"members_left"}
    assert fetch(embedded, connect(embedded, "campaign:read")).status_code == 403


@pytest.mark.parametrize("accept", ["*/*", "text/html"])
def test_missing_wrong_or_revoked_secret_is_asked_for_again(embedded, accept):
    name, secret = connect(embedded)
    responses = [fetch(embedded, sent, Accept=accept) for sent in (None, (name, "wrong"))]
    ok(embedded.call("DELETE", "access", f"/connections/{name}"))
    responses.append(fetch(embedded, (name, secret), Accept=accept))

    for response in responses:
        assert response.status_code == 401
        assert response.headers["WWW-Authenticate"].startswith("Basic ")


def test_bad_query_gets_the_reason_from_metrics(embedded):
    response = fetch(embedded, connect(embedded), "goals.csv?as_of=yesterday")

    assert response.status_code == 422
    assert set(response.json()["errors"]) == {"as_of"}


def test_secret_opens_no_other_export(embedded):
    credentials = connect(embedded, "campaign:read")
    url = f"{embedded.url('campaign')}/conversations.csv"

    assert requests.get(url, auth=credentials, timeout=30).status_code == 401
    assert fetch(embedded, credentials, "conversations.csv").status_code == 404


def test_key_of_a_goal_cannot_name_another_path(embedded):
    response = fetch(embedded, connect(embedded), "goals/conversations%3F/series.csv")

    assert response.status_code == 404


def test_spreadsheet_is_told_to_retry_while_metrics_is_down():
    [port] = free_ports(1)
    with pytest.raises(Unavailable, match="metrics does not answer"):
        goal_exports.fetch(f"http://127.0.0.1:{port}/goals.csv", {}, "token")
