from datetime import timedelta
from unittest.mock import Mock

import pytest

from infra.localisation import clock
from samtal.doctor import webhooks
from samtal.doctor.finding import Finding, list_needing_attention, list_rows


def test_each_suspension_fails_and_names_its_remedy(monkeypatch: pytest.MonkeyPatch) -> None:
    items = [
        {"name": "fees", "suspended_at": "2026-05-01T12:00:00Z", "feeds": []},
        {"name": "atlas", "suspended_at": None, "feeds": []},
    ]
    client = Mock(get_once=Mock(return_value={"items": items}))
    monkeypatch.setattr(webhooks, "client", lambda _: client)
    failed = {finding.name: finding.text for finding in webhooks.findings(Mock()) if not finding.ok}
    assert set(failed) == {"connection fees", "webhook fees"}
    assert failed["connection fees"].endswith("samtal connection change fees --new-secret")


def find_failing(monkeypatch: pytest.MonkeyPatch, minutes: int) -> list[Finding]:
    """Check a webhook that has been failing for so many minutes."""
    feed = {
        "source": "campaign",
        "error": "answered 500",
        "failures": 5,
        "failing_since": clock.rfc3339(clock.now() - timedelta(minutes=minutes)),
        "is_stopped": False,
        "attempts": [{"request_id": "0af7651916cd4711", "error": "answered 500"}],
    }
    items = [{"name": "atlas", "suspended_at": None, "feeds": [feed]}]
    client = Mock(get_once=Mock(return_value={"items": items}))
    monkeypatch.setattr(webhooks, "client", lambda _: client)
    return list(webhooks.findings(Mock()))


def test_short_failure_is_only_a_note(monkeypatch: pytest.MonkeyPatch) -> None:
    findings = find_failing(monkeypatch, minutes=37)
    assert [row.remark for row in list_rows(findings)] == ["note"]
    assert list_needing_attention(findings) == []


def test_lasting_failure_needs_attention_within_an_hour(monkeypatch: pytest.MonkeyPatch) -> None:
    findings = find_failing(monkeypatch, minutes=50)
    (problem,) = list_needing_attention(findings)
    assert problem.name == "webhook atlas"
    assert "campaign (answered 500)" in problem.text
    assert "samtal logs follow 0af7651916cd4711" in problem.text
    assert problem.ok, "Another system's outage must not make /health fail."
    assert [row.remark for row in list_rows(findings)] == ["to do"]
