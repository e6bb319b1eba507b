"""Stateless counting rules for goals."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from services.metrics.counters.models import Increment
from services.metrics.counters.use_cases import reversed_increments

Data = Mapping[str, Any]


def member_joined(data: Data) -> Iterator[Increment]:
    yield from _membership_began(data)
    if data["was_prospect"]:
        yield Increment(data["unit"], "prospects_joined", data["joined_on"], 1)


def member_left(data: Data) -> Iterator[Increment]:
    yield Increment(data["unit"], "members", data["left_on"], -1)
    yield Increment(data["unit"], f"left.{data['reason']}", data["left_on"], 1)


def member_transferred(data: Data) -> Iterator[Increment]:
    yield Increment(data["from_unit"], "members", data["on"], -1)
    yield Increment(data["to_unit"], "members", data["on"], 1)


def member_merged(data: Data) -> Iterator[Increment]:
    """Reverse the increments of a duplicate member who was merged into another member.

    The `prospects_joined` counter is left unchanged.
    """
    yield from membership_voided({**data, "was_prospect": False})


def membership_voided(data: Data) -> Iterator[Increment]:
    """Reverse every increment that the voided membership caused.

    Each reversal has the same date as the increment that it cancels.
    """
    added = [*member_joined(data)]
    for transfer in data["transfers"]:
        added += member_transferred(transfer)
    if data["left_on"] is not None:
        added += member_left({**data, "unit": data["left_unit"]})
    yield from reversed_increments(added)


def conversation_logged(data: Data) -> Iterator[Increment]:
    yield Increment(data["unit"], f"conversations.{data['arena']}", data["held_on"], data["count"])


def conversation_voided(data: Data) -> Iterator[Increment]:
    yield from reversed_increments(conversation_logged(data))


def conference_attended(data: Data) -> Iterator[Increment]:
    yield Increment(data["unit"], "conference", data["held_on"], 1)


RULES: dict[str, Callable[[Data], Iterator[Increment]]] = {
    "membership.member_joined.v1": member_joined,
    "membership.member_left.v1": member_left,
    "membership.member_transferred.v1": member_transferred,
    "membership.membership_voided.v1": membership_voided,
    "campaign.conversation_logged.v1": conversation_logged,
    "campaign.conversation_voided.v1": conversation_voided,
    "campaign.conference_attended.v1": conference_attended,
}


def _membership_began(data: Data) -> Iterator[Increment]:
    """Count a new member.

    The member also counts as recruited, unless they left earlier in the same year.
    """
    unit, day, left_on = data["unit"], data["joined_on"], data["previous_left_on"]
    yield Increment(unit, "members", day, 1)
    if left_on is None or left_on.year != day.year:
        yield Increment(unit, f"recruited.{data['source']}", day, 1)
