"""Tests that a renamed log event can still be found by its former name."""

from infra.observability.logging import FORMER_NAMES, AddContext


def test_renamed_log_event_includes_its_former_name() -> None:
    add_context = AddContext("1", "campaign")
    assert add_context(None, "info", {"event": "request_answered"})["formerly"] == "request"
    assert "formerly" not in add_context(None, "info", {"event": "service_started"})


def test_former_log_event_names_are_not_reused() -> None:
    assert FORMER_NAMES.keys().isdisjoint(FORMER_NAMES.values())
