"""Tests for the conversation and topic routes.

The tests share one database, so a test finds its own reports by their day or unit.
"""

import csv
import io
import re
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.conversations.use_cases import log_conversations
from tests.campaign.client import Client
from tests.campaign.factories.conversations import Row, conversation_request
from tests.campaign.factories.databases import Sample
from tests.campaign.factories.organisation import add_sample_units
from tests.support import fork_server
from tests.support.process import eventually

TODAY = clock.today()
NOBODY = "00000000-0000-4000-8000-000000000000"
MANY = 2500
"""Enough reports for an export to be read and sent in several pieces."""


@pytest.fixture(scope="module")
def sample() -> Sample:
    """The sample units, with `MANY` reports in branch 0180."""

    def fill(session: Session) -> None:
        add_sample_units(session)
        tree = units.load_tree(session)
        many = [
            conversation_request(unit="0180", arena="phone", logged_by="=1+1") for _ in range(MANY)
        ]
        log_conversations(session, tree, many)

    return fill


def body(**changes: Any) -> Row:
    """Build a valid request body for a report."""
    sent = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2025-05-06"}
    return {**sent, **changes}


def list_items(campaign: Client, query: str) -> list[Row]:
    response = campaign.send("GET", f"/conversations?{query}")
    assert response.status_code == 200, response.text
    items: list[Row] = response.json()["items"]
    return items


def export_rows(campaign: Client, query: str) -> list[dict[str, str]]:
    response = campaign.send("GET", f"/conversations.csv?{query}")
    assert response.status_code == 200, response.text
    assert response.headers["Content-Type"] == "text/csv; charset=utf-8"
    return list(csv.DictReader(io.StringIO(response.content.decode(), newline="")))


# Each entry has an invalid change to a report, and the field that the error must name.
INVALID_CHANGES: list[tuple[Row, str]] = [
    ({"count": 0}, "count"),
    ({"count": -1}, "count"),
    ({"count": 501}, "count"),  # A report has at most 500 conversations.
    ({"count": 1.5}, "count"),
    ({"held_on": "2014-12-31"}, "held_on"),  # The earliest day is 1 January 2015.
    ({"held_on": str(TODAY + timedelta(days=1))}, "held_on"),
    ({"logged_by": "070-174 06 05"}, "logged_by"),
    ({"logged_by": "anna@exempel.se"}, "logged_by"),
    ({"logged_by": "19900101-0017"}, "logged_by"),  # A personal identity number.
    ({"workplace": "Anna, 0701740605"}, "workplace"),
    ({"topics": ["skola", "0701740605"]}, "topics.1"),
    ({"voter": "Anna"}, "voter"),
    ({"corrects": NOBODY}, "corrects"),
]


@pytest.mark.parametrize("way", ["one", "batch", "correction"])
def test_invalid_report_returns_field_error_and_is_not_stored(campaign: Client, way: str) -> None:
    unit = {"one": "1280", "batch": "1281", "correction": "skane"}[way]
    _, stored = campaign.post("/conversations", body(unit=unit))
    assert stored.pop("dropped_topics") == []
    for changes, field in INVALID_CHANGES:
        sent = body(unit=unit, **changes)
        if way == "batch":
            _, response = campaign.post("/conversations/batch", {"items": [sent]})
            (refusal,) = response["results"]
        else:
            path = f"/conversations/{stored['id']}/correct" if way == "correction" else ""
            status, refusal = campaign.post(path or "/conversations", sent)
            assert status == 422, changes
        assert set(refusal["errors"]) == {field}, changes
    assert [row for row in list_items(campaign, f"unit={unit}") if row["unit"] == unit] == [stored]


def test_reports_can_be_filtered_by_unit_arena_and_date(campaign: Client) -> None:
    for changes in (
        {"held_on": "2023-03-01", "arena": "online"},
        {"held_on": "2023-03-02", "arena": "online"},
        {"held_on": "2023-03-02"},
        {"held_on": "2023-03-03", "unit": "1281"},
    ):
        campaign.post("/conversations", body(**changes))

    def found(query: str) -> int:
        query = f"from=2023-03-01&to=2023-03-03&{query}"
        rows = list_items(campaign, query)
        assert [row["id"] for row in export_rows(campaign, query)] == [row["id"] for row in rows]
        return len(rows)

    assert found("") == 4
    assert found("unit=1281") == 1
    assert found("unit=skane") == 4
    assert found("unit=0180") == 0
    assert found("arena=online") == 2
    assert found(f"campaign_id={NOBODY}") == 0
    assert len(list_items(campaign, "from=2023-03-02&to=2023-03-02")) == 2


def test_every_report_is_exported_with_csv_formulas_escaped(campaign: Client) -> None:
    rows = export_rows(campaign, "unit=0180")

    assert len({row["id"] for row in rows}) == len(rows) == MANY
    assert {row["logged_by"] for row in rows} == {"'=1+1"}
    assert rows[0]["count"] == "3"  # The default of `conversation_request`.
    assert rows[0]["voided_at"] == ""


def test_csv_export_is_streamed(campaign: Client) -> None:
    url = f"{campaign.url}/conversations.csv?unit=0180"
    token = {"Authorization": f"Bearer {campaign.token()}"}
    with campaign.process.http.get(url, headers=token, stream=True, timeout=90) as response:
        assert response.headers["Transfer-Encoding"] == "chunked"
        assert "Content-Length" not in response.headers
        pieces = list(response.raw.read_chunked())
    assert len(pieces) == 5


def test_correction_replaces_original_report(campaign: Client) -> None:
    _, wrong = campaign.post("/conversations", body(held_on="2022-02-02", count=50))
    right = body(held_on="2022-02-02", count=5, topics=["skola"])
    path = f"/conversations/{wrong['id']}/correct"

    status, made = campaign.post(path, right)

    assert status == 201
    assert made["id"] == right["id"]
    assert made["corrects"] == wrong["id"]
    rows = list_items(campaign, "from=2022-02-02&to=2022-02-02")
    assert {row["id"]: row["void_reason"] for row in rows} == {
        wrong["id"]: "mistake",
        right["id"]: None,
    }


def test_voiding_a_corrected_report_names_the_one_that_still_counts(campaign: Client) -> None:
    _, wrong = campaign.post("/conversations", body())
    _, right = campaign.post(f"/conversations/{wrong['id']}/correct", body())

    status, refusal = campaign.post(f"/conversations/{wrong['id']}/void", {"reason": "mistake"})

    assert status == 409
    assert refusal["corrected_by"] == right["id"]


def test_corrected_report_accepts_only_a_replay_of_its_correction(campaign: Client) -> None:
    _, wrong = campaign.post("/conversations", body(held_on="2022-02-03", count=50))
    right = body(held_on="2022-02-03", count=5, topics=["skola"])
    path = f"/conversations/{wrong['id']}/correct"
    _, made = campaign.post(path, right)

    replay_status, replayed = campaign.post(path, right)
    changed_status, _ = campaign.post(path, {**right, "count": 6})
    second_correction_status, refusal = campaign.post(path, body())

    assert replay_status == 200
    assert replayed == made
    assert changed_status == 409
    assert second_correction_status == 409
    assert refusal["type"] == "conversation_voided"
    assert refusal["corrected_by"] == right["id"]
    rows = list_items(campaign, "from=2022-02-03&to=2022-02-03")
    assert {row["id"]: row["void_reason"] for row in rows} == {
        wrong["id"]: "mistake",
        right["id"]: None,
    }


def test_correction_can_be_repeated_with_the_revision_that_it_outdated(campaign: Client) -> None:
    _, wrong = campaign.post("/conversations", body(held_on="2022-02-05", count=50))
    right = body(held_on="2022-02-05", count=5, revision=wrong["revision"])
    path = f"/conversations/{wrong['id']}/correct"

    assert [campaign.post(path, right)[0] for _ in range(2)] == [201, 200]
    assert campaign.post(path, right | {"id": str(uuid4())})[1]["type"] == "stale_revision"


def test_correction_of_unknown_report_is_not_found(campaign: Client) -> None:
    status, _ = campaign.post(f"/conversations/{NOBODY}/correct", body())

    assert status == 404


def test_correction_needs_an_id(campaign: Client) -> None:
    _, wrong = campaign.post("/conversations", body(held_on="2022-02-04"))

    _, problem = campaign.post(f"/conversations/{wrong['id']}/correct", body(id=None))

    assert set(problem["errors"]) == {"id"}


@pytest.mark.parametrize(
    "query", ["unit=nowhere", "arena=bar", "from=igår", "campaign_id=7", "limit=5", "cursor=x"]
)
def test_export_rejects_invalid_query(campaign: Client, query: str) -> None:
    response = campaign.send("GET", f"/conversations.csv?{query}")

    assert response.status_code == 422
    assert set(response.json()["errors"]) == {query.partition("=")[0]}


@pytest.mark.parametrize(
    "path", ["/conversations", "/conversations.csv", "/conversations/topics", "/activities"]
)
def test_reversed_date_range_is_rejected(campaign: Client, path: str) -> None:
    response = campaign.send("GET", f"{path}?from=2026-03-02&to=2026-03-01")

    assert response.status_code == 422
    assert set(response.json()["errors"]) == {"to"}


def test_unknown_topic_is_reported_as_dropped(campaign: Client) -> None:
    sent = body(topics=["skola", "simhall"])
    status, response = campaign.post("/conversations", sent)
    _, batch = campaign.post("/conversations/batch", {"items": [sent, body(), {}]})

    assert status == 201
    assert response["dropped_topics"] == ["simhall"]
    results = [(result["status"], result.get("dropped_topics")) for result in batch["results"]]
    assert results == [("exists", ["simhall"]), ("created", None), ("rejected", None)]


def test_added_topic_is_listed_and_can_be_used(campaign: Client) -> None:
    sent = body(topics=["badhus"])

    added = campaign.post("/topics", {"words": ["badhus", "skola"]})
    again = campaign.post("/topics", {"words": ["skola", "badhus"]})

    assert added[0] == 200
    assert again == added
    assert campaign.post("/conversations", sent)[0] == 201
    shown = campaign.send("GET", "/topics?limit=500").json()
    words = [item["word"] for item in shown["items"]]
    assert {"badhus", "skola"} <= set(words)
    assert shown["next"] is None


def test_topics_are_retired_together_or_not_at_all(campaign: Client) -> None:
    def retire(*words: str) -> int:
        changes = [{"word": word, "retired": True} for word in words]
        return campaign.send("PATCH", "/topics", {"topics": changes}).status_code

    def retired_words() -> set[str]:
        listed = campaign.send("GET", "/topics?limit=500").json()["items"]
        return {topic["word"] for topic in listed if topic["retired"]}

    campaign.post("/topics", {"words": ["kajer", "fyrar"]})

    assert retire("kajer", "okänt") == 422
    assert not retired_words()
    assert retire("kajer", "fyrar") == 200
    assert retired_words() == {"kajer", "fyrar"}


@pytest.mark.parametrize(
    "words", [[], ["Skola"], ["070 174"], ["a@b"], [""], ["x" * 51], ["ord"] * 101, "skola", None]
)
def test_invalid_topic_is_rejected(campaign: Client, words: Any) -> None:
    status, problem = campaign.post("/topics", {"words": words})

    assert status == 422
    assert {name.partition(".")[0] for name in problem["errors"]} == {"words"}


@pytest.mark.slow
def test_importing_same_file_twice_does_not_duplicate_reports(
    campaign: Client, tmp_path: Path
) -> None:
    good = f"{uuid4()};1281;door;2021-03-01;2;vård|skola;1"
    bad = {
        f"{uuid4()};1281;door;2021-03-01;2;vård|070;": "topics.1",
        f"{uuid4()};1281;door;2021-03-01;2;;0701740605": "logged_by",
        f"{uuid4()};1281;door;2021-03-01;501;;": "count",
        f"{uuid4()};1281;door;2014-03-01;1;;": "held_on",
        ";1281;door;2021-03-01;1;;": "id",
    }
    header = "id;unit;arena;held_on;count;topics;logged_by"
    file = tmp_path / "reports.csv"
    rejects = tmp_path / "rejects.csv"
    file.write_text("\n".join([header, good, *bad]), encoding="utf-8")
    for summary in ("1 created, 0 exists, 5 rejected", "0 created, 1 exists, 5 rejected"):
        command = ["import", "conversations", str(file), "--rejects", str(rejects)]
        result = fork_server.samtal(command, tmp_path, campaign.process.env, ok=False)
        assert summary in result.stdout
        with rejects.open(encoding="utf-8", newline="") as kept:
            values = [row["problem"].partition(":")[0] for row in csv.DictReader(kept)]
        assert values == [*bad.values()]
    (row,) = list_items(campaign, "from=2021-03-01&to=2021-03-01")
    assert row["count"] == 2
    assert row["logged_by"] == "1"


@pytest.mark.slow
def test_killed_import_can_be_resumed(campaign: Client, tmp_path: Path) -> None:
    file = tmp_path / "many.csv"
    all_of_them = 4000
    rows = [f"{uuid4()},1281,door,2020-03-01,1" for _ in range(all_of_them)]
    file.write_text("\n".join(["id,unit,arena,held_on,count", *rows]), encoding="utf-8")
    first = fork_server.fork(["import", "conversations", str(file)], campaign.process.env)
    try:
        eventually(lambda: list_items(campaign, "from=2020-03-01&to=2020-03-01"), "some are there")
    finally:
        first.kill()
        first.wait()
    result = fork_server.samtal(
        ["import", "conversations", str(file)], tmp_path, campaign.process.env
    )
    counts = [int(number) for number in re.findall(r"(\d+) (?:created|exists)", result.stdout)]

    assert sum(counts) == all_of_them
    # The second number is `exists`. The killed import had stored at least 1,000 reports.
    assert counts[1] >= 1000
    values = export_rows(campaign, "unit=1281&from=2020-03-01&to=2020-03-01")
    assert {row["id"] for row in values} == {row.partition(",")[0] for row in rows}
    assert len(values) == all_of_them
