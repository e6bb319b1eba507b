"""Tests the HTTP routes for time series."""

import pytest

from tests.metrics.client import Client

EVERY_DAY = "/goals/conversations/series"


@pytest.mark.parametrize(
    ("path", "field"),
    [
        (f"{EVERY_DAY}?step=hour", "step"),
        (f"{EVERY_DAY}?from=2026-02-01&to=2026-01-01", "from"),
        (f"{EVERY_DAY}?from=2000-01-01&to=2099-12-31", "to"),
        (f"{EVERY_DAY}?from=1899-01-01", "from"),
        (f"{EVERY_DAY}?to=3000-01-01", "to"),
        (f"{EVERY_DAY}?from=2026-02-30", "from"),
        (f"{EVERY_DAY}.csv?step=hour", "step"),
        (f"{EVERY_DAY}?unit=nowhere", "unit"),
    ],
)
def test_invalid_query_parameter_returns_422(client: Client, path: str, field: str) -> None:
    response = client.get(path)
    assert response.status_code == 422
    assert list(response.json()["errors"]) == [field]


def test_unknown_goal_returns_404(client: Client) -> None:
    assert client.get("/goals/happiness/series").status_code == 404


def test_series_is_available_as_csv(client: Client) -> None:
    url = f"{EVERY_DAY}.csv?unit=1280&from=2026-12-28&to=2027-01-04&step=week"
    response = client.get(url)
    assert response.status_code == 200
    assert response.headers["Content-Type"] == "text/csv; charset=utf-8"
    lines = response.text.splitlines()
    assert lines[0] == "label,from,to,value,total,due,met_count,expected"
    assert [line.split(",")[0] for line in lines[1:]] == ["2026-W53", "2027-W01"]


def test_series_of_future_days_has_no_values(client: Client) -> None:
    body = client.get(f"{EVERY_DAY}?from=2099-12-30").json()
    assert [point["value"] for point in body["points"]] == [None]
