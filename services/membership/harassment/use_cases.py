from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, exists, func, or_, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database import upsert_all
from infra.database.idempotent_create import create_one
from infra.database.paging import Page, page
from infra.errors import invalid
from infra.events import outbox
from infra.organisation.tree import Tree
from infra.validation.query_strings import Paging
from services.membership.audit.use_cases import record
from services.membership.checks import check_open_unit
from services.membership.harassment.events import RecipientChanged, RecipientsAlerted
from services.membership.harassment.models import (
    HarassmentContacts,
    HarassmentReport,
    receives_reports,
)
from services.membership.harassment.schemas import HarassmentReportRequest
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault

CONTACT_KINDS = ("party", "district")
"""The kinds of unit that can name contacts."""


def name_contacts(
    session: Session, tree: Tree, unit: str, members: Collection[UUID]
) -> HarassmentContacts:
    """Replace a unit's two harassment contacts. Existing reports keep their recipients."""
    check_open_unit(tree, unit, CONTACT_KINDS)
    if not _are_members(session, members):
        raise invalid("members", "Use the ids of two present members.")
    first, second = members
    row = {"unit": unit, "first": first, "second": second}
    before = session.get(HarassmentContacts, unit)
    former = before.members if before else []
    new = [each for each in members if each not in former]
    for member_id in new:
        session.get_one(Member, member_id).check_visible()
    record(session, "recipient_named", unit, new)
    upsert_all(session, HarassmentContacts, [row], "first", "second")
    for member_id in new:
        outbox.append(session, RecipientChanged(member_id=member_id, is_recipient=True))
    _release(session, former)
    return HarassmentContacts(**row)


def is_recipient(session: Session, member_id: UUID) -> bool:
    return bool(session.scalar(select(receives_reports(member_id))))


def _release(session: Session, member_ids: Collection[UUID]) -> None:
    for member_id in member_ids:
        if not is_recipient(session, member_id):
            outbox.append(session, RecipientChanged(member_id=member_id, is_recipient=False))


def contacts_above(session: Session, tree: Tree, unit: str) -> list[HarassmentContacts]:
    """Return the contacts to whom a unit's members can report, the nearest first."""
    named = (session.get(HarassmentContacts, code) for code in tree.path(unit))
    return [each for each in named if each and _are_members(session, each.members)]


def list_contacts(session: Session, query: Paging) -> Page[HarassmentContacts]:
    """Return the harassment contacts of each unit where both are still party members."""
    present = select(Member.id).where(Member.status == "member")
    statement = select(HarassmentContacts).where(
        present.where(Member.id == HarassmentContacts.first).exists(),
        present.where(Member.id == HarassmentContacts.second).exists(),
    )
    return page(session, statement, (HarassmentContacts.unit,), query, ascending=True)


def report_harassment(
    session: Session, vault: Vault, request: HarassmentReportRequest
) -> tuple[HarassmentReport, bool]:
    content = {"unit": request.unit, "text": request.text}
    report = HarassmentReport(
        id=request.id,
        content=vault.encrypt({**content, "reported_at": clock.rfc3339(clock.now())}),
        digest=vault.digest("harassment_report", content),
    )

    def address() -> None:
        # Readings are logged under the report's id, and would appear in that member's access log.
        if session.get(Member, request.id) is not None:
            raise invalid("id", "This id is in use. Send a new one.")
        contacts = session.get(HarassmentContacts, request.unit)
        if contacts is None or not _are_members(session, contacts.members):
            message = "The unit has no two recipients. GET /me/harassment-contacts lists others."
            raise invalid("unit", message)
        report.first, report.second = contacts.members

    stored, is_new = create_one(
        session, report, check=address, is_replay=lambda stored: stored.digest == report.digest
    )
    if is_new:
        outbox.append(session, RecipientsAlerted(unit=request.unit, member_ids=report.members))
    return stored, is_new


def list_reports(session: Session, reader: UUID, query: Paging) -> Page[HarassmentReport]:
    """Return the harassment reports addressed to a current member, in descending id order."""
    statement = select(HarassmentReport).where(
        or_(HarassmentReport.first == reader, HarassmentReport.second == reader),
        exists().where(Member.id == reader, Member.status == "member"),
    )
    return page(session, statement, (HarassmentReport.id,), query)


def remove_recipient(session: Session, member_id: UUID) -> None:
    """Permanently remove a member as a harassment contact and as a report recipient."""
    if not is_recipient(session, member_id):
        return
    is_contact = or_(HarassmentContacts.first == member_id, HarassmentContacts.second == member_id)
    pairs = delete(HarassmentContacts).where(is_contact)
    removed = session.execute(pairs.returning(HarassmentContacts.first, HarassmentContacts.second))
    affected = {member_id}.union(*removed.all())
    for column in (HarassmentReport.first, HarassmentReport.second):
        session.execute(update(HarassmentReport).where(column == member_id).values({column: None}))
    _release(session, sorted(affected))


def _are_members(session: Session, ids: Collection[UUID]) -> bool:
    """Return whether all ids belong to current members."""
    query = select(func.count()).where(Member.id.in_(ids), Member.status == "member")
    return session.scalar(query) == len(ids)
