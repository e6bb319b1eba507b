"""What the log says about a conversation report: its id, unit, day and count.

It never has the volunteer, the door, the area or the topics.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from infra.observability import sent_values
from infra.observability.record_log import Outcome, Record
from services.campaign.conversations.models import Conversation


def of_stored(report: Conversation, outcome: Outcome) -> Record:
    return Record("conversation", outcome, report.unit, report.id, report.held_on, report.count)


def of_stored_void(report: Conversation) -> Record:
    """Describe a refusal to void the report."""
    return replace(of_stored(report, "refused"), kind="void")


def of_sent(sent: Mapping[str, Any]) -> Record:
    return Record(
        "conversation",
        "refused",
        unit=sent_values.unit_code(sent.get("unit")),
        report_id=sent_values.record_id(sent.get("id")),
        day=sent_values.day(sent.get("held_on")),
        count=sent_values.number(sent.get("count", 1)),
    )


def of_sent_void(sent: Mapping[str, Any]) -> Record:
    return Record("void", "refused", report_id=sent["conversation_id"])


def of_sent_correction(sent: Mapping[str, Any]) -> Record:
    """Describe a refused correction by its new values, and the id of the mistaken report."""
    return replace(of_sent(sent), kind="correction", report_id=sent["conversation_id"])


def of_phone_item(sent: Mapping[str, Any]) -> Record | None:
    """Describe a refused item of a phone's queue, unless it is a door without a conversation."""
    is_door = sent.get("area_id") is not None
    unit = sent_values.unit_code(sent.get("unit"))
    if sent.get("voids"):
        return Record("void", "refused", unit)
    if is_door and sent.get("outcome") != "conversation":
        return None
    return Record(
        "conversation",
        "refused",
        unit=unit,
        # At a door, the item's id is that of the visit.
        report_id=None if is_door else sent_values.record_id(sent.get("id")),
        day=sent_values.day_of_instant(sent.get("made_at")),
        count=sent_values.number(sent.get("count", 1)),
    )
