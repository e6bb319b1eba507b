"""Tests the doctor's findings and rows for the services' lag, jobs, routes and restarts."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from infra import config
from infra.database.restarts import record_start
from samtal.doctor import services
from samtal.doctor.finding import Finding, list_causes, list_needing_attention, list_rows
from tests.support.databases import new_database


def examine(seconds: float | None, state: str = "well", *routes: object) -> list[Finding]:
    source = {"source": "membership", "behind_events": 1, "behind_seconds": seconds}
    job = {"name": "delete_expired", "state": state, "error": "KeyError", "request_id": "0a1b"}
    answers = {
        "/freshness": {"dead_letters": 0, "exhausted": 0, "sources": [source]},
        "/jobs": {"jobs": [job]},
        "/failing-routes": {"routes": routes},
    }
    client: Any = SimpleNamespace(get_once=lambda _service, path: answers[path])
    return [
        *services.event_findings(client, "access", ["membership"]),
        *services.job_findings(client, "access"),
        *services.route_findings(client, "access"),
    ]


@pytest.mark.parametrize(
    ("seconds", "ok", "lag"),
    [(1, True, "1 events (1.0 s)"), (11, False, "1 events (11.0 s)"), (None, False, "unknown")],
)
def test_long_or_unknown_lag_fails_any_service(seconds: float | None, ok: bool, lag: str) -> None:
    text = f"lag {lag}, dead letters 0, jobs 1 of 1 well"
    assert list_rows(examine(seconds)) == [Finding(ok, "access", text)]


@pytest.mark.parametrize("state", ["failing", "skipping", "stalled"])
def test_job_with_a_fault_is_named(state: str) -> None:
    [cause] = list_causes(examine(0, state))
    [row] = list_rows(examine(0, state))
    assert cause.name == "access job delete_expired"
    assert row.text.endswith(f"dead letters 0, delete_expired is {state}")


@pytest.mark.parametrize("state", ["retrying", "failing", "skipping"])
def test_job_with_an_error_is_never_well_and_has_an_id_to_follow(state: str) -> None:
    findings = examine(0, state)
    assert not any("well" in finding.text for finding in findings)
    assert findings[-1].text.endswith("KeyError. Run: samtal logs follow 0a1b")


def test_job_that_has_failed_once_needs_no_attention() -> None:
    assert list_needing_attention(examine(0, "retrying")) == []


def failing_route(*, is_recent: bool) -> list[Finding]:
    route = {
        "operation": "POST /sessions",
        "error": "KeyError",
        "request_id": "2c3d",
        "failed_at": "2026-03-03T10:00:00Z",
        "is_recent": is_recent,
    }
    return examine(0, "well", route)


def test_failing_route_is_named_with_an_id_to_follow() -> None:
    [cause] = list_causes(failing_route(is_recent=True))
    assert cause.name == "access route POST /sessions"
    assert cause.text == "keeps failing: KeyError. Run: samtal logs follow 2c3d"


def test_route_that_may_have_been_repaired_is_a_task() -> None:
    findings = failing_route(is_recent=False)
    [task] = list_needing_attention(findings)
    [row] = list_rows(findings)
    assert task.text.startswith("kept failing until 2026-03-03 11:00")
    assert list_causes(findings) == []
    assert row.remark == "to do"


@pytest.mark.parametrize(
    ("down", "check"),
    [
        ("database", "database"),
        ("broker", "broker"),
        ("publishing", "broker memory"),
        ("campaign feed", "campaign restarts"),
        ("membership", "membership database"),
        ("mail server", "mail server"),
        ("bounce mailbox", "mail bounces"),
    ],
)
def test_outage_is_a_cause_unless_a_check_explains_it(down: str, check: str) -> None:
    outage = {
        "down": down,
        "error": "No space left",
        "remedy": "Run `samtal doctor`.",
        "seconds": 3,
        "is_lasting": True,
    }
    client: Any = SimpleNamespace(get_once=lambda *_: {"outages": [outage]})
    findings = list(services.outage_findings(client, ["mail"]))
    [cause] = list_causes(findings)
    assert "No space left" in cause.text
    assert "samtal doctor" not in cause.text
    failure = Finding(False, check, "")
    assert list_causes([*findings, failure]) == [failure]
    outage["is_lasting"] = False
    [brief] = services.outage_findings(client, ["mail"])
    assert brief.ok is True
    assert brief.remark == "note"


def test_overload_needs_attention_under_its_own_name() -> None:
    overload = {"seconds": 40, "refused": 9000, "operation": "POST /members"}
    client: Any = SimpleNamespace(get_once=lambda *_: {"outages": [], "overload": overload})
    [task] = list_needing_attention(list(services.outage_findings(client, ["membership"])))
    assert task.name == "membership overload"
    assert "POST /members" in task.text
    assert task.ok, "A busy service must not make /health fail."


def test_restarting_service_is_named_while_it_is_down(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    settings = config.load()
    database = new_database(settings.database("training"), "training")
    for _ in range(4):
        assert services.restart_findings(settings, "training") == []
        record_start(database, settings)
    database.close()
    [finding] = services.restart_findings(settings, "training")
    assert finding.ok is False
    assert finding.name == "training restarts"
