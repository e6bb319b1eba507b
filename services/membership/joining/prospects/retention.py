"""Deletes expired prospects, and erases or exports members' prospect records."""

from collections.abc import Collection, Container, Mapping
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select, update
from sqlalchemy.orm import Session

from infra.contracts.export_sections import Section, by_day
from infra.contracts.privacy import Rows
from infra.database.job_records import take_batch
from infra.database.receipts import erase_receipts
from infra.domain.organisation.units import load_tree
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import ROOT
from services.membership.joining.prospects.asks import ASK_ORDER, RecruitmentContact
from services.membership.joining.prospects.events import ProspectErased
from services.membership.joining.prospects.models import (
    DELETED,
    WITHDRAWN,
    InterestSubmission,
    Prospect,
)
from services.membership.joining.prospects.queries import decrypt_prospect, without_members
from services.membership.member_details.contact_flags import delete_flags
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.matches import is_trusted_in
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import erase_prospect_names
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.same_person import (
    same_person_condition,
    same_sender_condition,
)
from services.membership.member_details.vault import Vault

DELETABLE_STATUSES = ("registered", "asked", "declined")
ERASED_VALUES: Mapping[str, object] = {
    "consent_at": None,
    "notice_version": None,
    "interests": [],
    "conversation_id": None,
    "activity_id": None,
    "answer": None,
    "wish": None,
    "member_id": None,
    "personal": None,
    "digest": None,
    "email_index": None,
    "phone_index": None,
    "mailbox_index": None,
    "first_name_index": None,
    "invited_by": None,
}
FORM_REQUESTS = Section(
    select(
        InterestSubmission.sent_at,
        InterestSubmission.wish,
        InterestSubmission.activity_id,
        InterestSubmission.notice_version,
        InterestSubmission.is_proven,
        InterestSubmission.wants_mail,
        InterestSubmission.confirmed_at,
        InterestSubmission.confirmed_notice_version,
    ),
    InterestSubmission.prospect_id,
)


def delete_old_prospects(session: Session, before: date, limit: int = 500) -> int:
    """Delete prospects whose latest contact or consent is older than the cutoff date.

    Returns the number deleted. Replicas can run this concurrently without blocking each other.
    """
    query = (
        select(Prospect.id)
        .where(Prospect.status.in_(DELETABLE_STATUSES), Prospect.heard_on < before)
        .order_by(Prospect.heard_on, Prospect.id)
        .limit(limit)
        .with_for_update(skip_locked=True)
    )
    prospects = take_batch(session, query, id_column=Prospect.id)
    _erase(session, prospects, status=DELETED)
    return len(prospects)


def withdraw_prospect(session: Session, prospect_id: UUID) -> None:
    """Erase a locked prospect's personal data, and exclude the prospect from statistics."""
    _erase(session, [prospect_id], status=WITHDRAWN)


def delete_prospect(session: Session, prospect_id: UUID) -> None:
    """Erase a prospect's personal data, but keep them in statistics. The row must be locked."""
    _erase(session, [prospect_id], status=DELETED)


def erase_prospects(session: Session, *member_ids: UUID) -> None:
    """Erase the members' earlier prospect records."""
    became_member = select(Prospect.id).where(Prospect.member_id.in_(member_ids))
    if prospect_ids := session.scalars(became_member).all():
        _erase(session, prospect_ids)


def delete_same_person(
    session: Session, member_id: UUID, can_access: UnitAccessCheck, spared: Container[str] = ()
) -> None:
    """Delete prospects in the caller's units who are the same person as the member.

    The list of people to contact hides prospects who match a member. Without this deletion, they
    would reappear in the list once the member is erased.
    """
    indexes = select(Member.email_index, Member.phone_index, Member.first_name_index)
    member = session.execute(indexes.filter_by(id=member_id)).one()
    query = select(Prospect.id, Prospect.unit).where(same_person_condition(Prospect, member))
    rows = session.execute(query)
    prospects = [row.id for row in rows if can_access(row.unit) and str(row.id) not in spared]
    _erase(session, prospects, status=DELETED)


def find_unlinked_prospects(session: Session, member: Member, *, is_own: bool) -> list[UUID]:
    """Return the prospects who are the member but have not been linked, for the member's export.

    Members can give any telephone number, so their own export goes by the e-mail address alone, and
    an officer's keeps to the officer's units. Details that a unit entered count only in that unit.
    """
    tree = load_tree(session)
    same_condition = same_sender_condition if is_own else same_person_condition
    reach = ROOT if is_own else caller_unit() or ROOT
    query = select(Prospect.id, Prospect.unit).where(same_condition(Prospect, member))
    return [
        prospect_id
        for prospect_id, unit in session.execute(query)
        if tree.within(unit, reach) and is_trusted_in(tree, member.identified_by, unit)
    ]


def export_prospects(session: Session, vault: Vault, member_id: UUID) -> Rows:
    """Return the records from a member's time as a prospect, whose details went at the joining."""
    return _export(session, vault, Prospect.member_id == member_id)


def export_unlinked_prospects(session: Session, vault: Vault, ids: Collection[UUID]) -> Rows:
    return _export(session, vault, Prospect.id.in_(ids) & Prospect.member_id.is_(None))


def _export(session: Session, vault: Vault, condition: ColumnElement[bool]) -> Rows:
    rows: Rows = []
    for prospect in session.scalars(select(Prospect).where(condition)).all():
        details: dict[str, object] = {}
        if prospect.personal:
            details["personal"] = decrypt_prospect(vault, prospect)
        # An officer may make the export, and must not see when the person was online.
        if forms := by_day({"forms": FORM_REQUESTS.read(session, [prospect.id])})["forms"]:
            details["form_requests"] = forms
        query = select(RecruitmentContact).where(RecruitmentContact.prospect_id == prospect.id)
        contacts = session.scalars(query.where(~RecruitmentContact.voided).order_by(*ASK_ORDER))
        consent_at = prospect.consent_at
        rows.append(
            {
                "kind": "prospect",
                "id": prospect.id,
                "conversation_id": prospect.conversation_id,
                "activity_id": prospect.activity_id,
                "unit": prospect.unit,
                "source": prospect.source,
                "consent_at": None if consent_at is None else clock.rfc3339(consent_at),
                "notice_version": prospect.notice_version,
                "interests": prospect.interests,
                "asks": [
                    {"asked_on": contact.asked_on, "answer": contact.answer} for contact in contacts
                ],
                **details,
            }
        )
    return rows


def _erase(session: Session, prospects: Collection[UUID], **others: Any) -> None:
    erase_prospect_names(session, prospects)
    erase_receipts(session, *prospects)
    non_member_ids = without_members(session, prospects)
    delete_flags(session, non_member_ids)
    # A withdrawal publishes ProspectWithdrawn instead.
    if others.get("status") != WITHDRAWN:
        outbox.append(
            session, *(ProspectErased(prospect_id=prospect_id) for prospect_id in non_member_ids)
        )
    session.execute(delete(InterestSubmission).where(InterestSubmission.prospect_id.in_(prospects)))
    session.execute(
        update(Prospect)
        .where(Prospect.id.in_(prospects))
        .values(**ERASED_VALUES, **others)
        .execution_options(synchronize_session=False)
    )
