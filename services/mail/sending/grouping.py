"""Divides a batch into groups, each of which is screened with one set of lookups.

A group is normally one message's deliveries. But every welcome is a message of its own, so the
welcomes of a batch form one group, or 25 new members would cost 25 sets of lookups.
"""

from collections import defaultdict
from uuid import UUID

from services.mail.messages.models import Message
from services.mail.sending.batch import Attempt, Group


def group_attempts(attempts: list[Attempt]) -> list[Group]:
    """Return the groups, in the order of their first attempts."""
    groups: dict[str | UUID, Group] = defaultdict(list)
    for attempt in attempts:
        kind_name = attempt.message.kind
        # Screening has one result for each person, so a person's second welcome is kept apart.
        is_repeat = _has_addressee(groups.get(kind_name, []), attempt.delivery.addressee_id)
        if attempt.kind.is_screened_together and not is_repeat:
            groups[kind_name].append(attempt)
        else:
            groups[attempt.message.id].append(attempt)
    return list(groups.values())


def split_by_message(group: Group) -> list[Group]:
    groups: dict[UUID, Group] = defaultdict(list)
    for attempt in group:
        groups[attempt.message.id].append(attempt)
    return list(groups.values())


def message_of(group: Group) -> Message:
    """Return the message that stands for the whole group, which is the newest."""
    return max((attempt.message for attempt in group), key=lambda message: message.due_at)


def _has_addressee(group: Group, addressee_id: UUID | None) -> bool:
    return any(attempt.delivery.addressee_id == addressee_id for attempt in group)
