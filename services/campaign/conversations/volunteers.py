"""Keeps conversation reports credited to the right volunteer after merges and erasures.

A report's `logged_by` is a *reference* to the volunteer: a text that holds a member's id, the id of
a phone, or another system's name or number for the volunteer. Only members' ids are ever replaced.
The report is then marked `logger_changed`, so that a phone which sends it again with the old id is
not refused for sending a different report.
"""

import re
from collections import Counter
from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from services.campaign.conversations.models import UNNAMED, Conversation, Participation
from services.campaign.conversations.totals import add_participation
from services.campaign.member_merges import lock_merges, resolve_member_ids

MEMBER_ID = re.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


def resolve_outdated_references(
    session: Session, references: Collection[str | None]
) -> dict[str | None, str | None]:
    """Map the ids of merged volunteers to their current ids, and erased volunteers to None.

    Other references are left out. This is needed because phones can keep sending an outdated id for
    a long time. Merges and erasures are blocked until this transaction commits.
    """
    ids = {
        reference: UUID(reference)
        for reference in references
        if reference and MEMBER_ID.fullmatch(reference)
    }
    if not ids:
        return {}
    lock_merges(session)
    current_ids = resolve_member_ids(session, set(ids.values()))
    changed: dict[str | None, str | None] = {}
    for reference, member_id in ids.items():
        current_id = current_ids[member_id]
        if current_id != member_id:
            changed[reference] = str(current_id) if current_id else None
    return changed


def erase_volunteers(session: Session, member_ids: Collection[UUID]) -> None:
    """Anonymise the conversation reports that these members made. The reports still count."""
    _credit_reports_to(session, member_ids, None)


def reassign_conversations(session: Session, member_id: UUID, into_id: UUID) -> None:
    never_moved = update(Conversation).filter_by(logged_by=str(member_id), recorded_for=None)
    session.execute(never_moved.values(recorded_for=member_id))
    _credit_reports_to(session, [member_id], str(into_id))


def return_conversations(
    session: Session, own_ids: Collection[UUID], member_id: UUID, holder_id: UUID
) -> None:
    """Credit the member with the reports that were made for `own_ids`, after an undone merge."""
    query = select(Conversation).where(
        Conversation.logged_by == str(holder_id), Conversation.recorded_for.in_(own_ids)
    )
    sums: Counter[tuple[UUID, str, str]] = Counter()
    for report in session.scalars(query.order_by(Conversation.id).with_for_update()).all():
        report.logged_by = str(member_id)
        if report.recorded_for == member_id:
            report.recorded_for = None
        if report.campaign_id is not None and report.voided_at is None:
            sums[report.campaign_id, report.unit, str(holder_id)] -= report.count
            sums[report.campaign_id, report.unit, str(member_id)] += report.count
    add_participation(session, sums)
    session.execute(delete(Participation).filter_by(volunteer=str(holder_id), conversations=0))


def _credit_reports_to(
    session: Session, member_ids: Collection[UUID], reference: str | None
) -> None:
    """Credit the members' reports and campaign totals to `reference`, or to nobody if None."""
    # A member's own phone sends the member id as `logged_by`.
    references = [str(member_id) for member_id in member_ids]
    change = update(Conversation).values(logged_by=reference, logger_changed=True)
    if reference is None:
        change = change.values(recorded_for=None)
    session.execute(change.where(Conversation.logged_by.in_(references)))
    deleted = (
        delete(Participation)
        .where(Participation.volunteer.in_(references))
        .returning(Participation.campaign_id, Participation.unit, Participation.conversations)
    )
    sums: Counter[tuple[UUID, str, str]] = Counter()
    for campaign_id, unit, count in session.execute(deleted):
        sums[campaign_id, unit, reference or UNNAMED] += count
    add_participation(session, sums)
