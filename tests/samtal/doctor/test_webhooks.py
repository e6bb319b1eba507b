from unittest.mock import Mock

import pytest

from samtal.doctor import webhooks
from samtal.doctor.finding import list_rows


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


def test_row_of_retried_webhook_is_a_note(monkeypatch: pytest.MonkeyPatch) -> None:
    feed = {"source": "campaign", "error": "answered 500", "failures": 1, "is_stopped": False}
    items = [{"name": "atlas", "suspended_at": None, "feeds": [feed]}]
    client = Mock(get_once=Mock(return_value={"items": items}))
    monkeypatch.setattr(webhooks, "client", lambda _: client)
    assert [row.remark for row in list_rows(webhooks.findings(Mock()))] == ["note"]
