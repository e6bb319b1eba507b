"""Harassment reports, each of which can be read only by its two appointed recipients."""

from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, time, timedelta
from typing import Annotated, TypedDict
from uuid import UUID, uuid4

from marshmallow.validate import Length
from sqlalchemy import exists, func, or_, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database, insert_ignore, upsert_all
from infra.database.idempotent_create import create_one
from infra.database.job_records import take_batch, take_unless_failed
from infra.database.paging import Page, page
from infra.domain.retention import RETENTION
from infra.domain.tree import Tree, check_open_unit
from infra.errors import TooManyRequests, invalid
from infra.events import outbox
from infra.turns import give_way
from infra.validation.fields import NewId, Text, UnitCode, check_distinct
from infra.validation.query_strings import Paging
from services.membership.events import MembershipFact
from services.membership.member_details.audit_log import record
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault, Vaults
from services.membership.member_details.views import Names
from services.membership.roles.report_recipients import (
    HarassmentContacts,
    HarassmentReport,
    ReportRecipient,
    ReportRecipientChanged,
)

CONTACT_KINDS = ("party", "district")
"""The kinds of unit that can appoint recipients of harassment reports."""


MAX_DAILY_REPORTS = 10

NOTICE_TIME = time(9, tzinfo=clock.TIME_ZONE)
"""When recipients are told of new reports each day. A fixed time hides when a report was sent."""


@dataclass(frozen=True, kw_only=True)
class ContactsRequest:
    members: Annotated[list[UUID], Length(2, 2), check_distinct]


@dataclass(frozen=True, kw_only=True)
class ContactsResponse:
    unit: UnitCode
    members: list[UUID]


@dataclass(frozen=True, kw_only=True)
class OwnContacts:
    """A unit to which the member can report harassment, with the names of its recipients."""

    unit: UnitCode
    unit_name: str
    names: list[str]


@dataclass(frozen=True, kw_only=True)
class OwnContactsResponse:
    """Where a member can report harassment, and whether they have been named to receive reports."""

    is_recipient: bool
    units: list[OwnContacts]


@dataclass(frozen=True, kw_only=True)
class HarassmentReportRequest:
    """A harassment report to submit.

    `unit` must be the party or the member's district, and must have harassment contacts.
    """

    id: NewId = field(default_factory=uuid4)
    unit: UnitCode
    text: Annotated[str, Text(high=10_000)]


@dataclass(frozen=True, kw_only=True)
class ReceiptResponse:
    id: UUID


class StoredReport(TypedDict):
    """The content of a harassment report, stored as encrypted JSON."""

    unit: str
    text: str
    reported_on: str


@dataclass(frozen=True, kw_only=True)
class HarassmentReportContent:
    unit: UnitCode
    unit_name: str
    text: str
    reported_on: date


@dataclass(frozen=True, kw_only=True)
class ReopeningRequest:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class WaitingRecipient:
    member_id: UUID
    name: str | None


@dataclass(frozen=True, kw_only=True)
class HarassmentReportResponse:
    """A harassment report, as one of its two recipients sees it.

    A recipient's access is suspended when their account may have a new owner, as after a change of
    e-mail address. `content` is null while the caller is suspended. `waiting` names the other
    recipient if that person is waiting for the caller to restore their access.
    """

    id: UUID
    content: HarassmentReportContent | None
    waiting: WaitingRecipient | None


@dataclass(frozen=True, kw_only=True)
class ReportRecipientAlerted(MembershipFact, subject="member/{member_id}"):
    """A recipient has new harassment reports. Published at most once a day, at 09:00."""

    member_id: UUID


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
    record(session, "recipient_named", unit, new)
    upsert_all(session, HarassmentContacts, [row], "first", "second")
    for member_id in new:
        outbox.append(session, ReportRecipientChanged(member_id=member_id, is_recipient=True))
    insert_ignore(session, ReportRecipient, [{"member_id": each} for each in members], "member_id")
    return HarassmentContacts(**row)


def contacts_above(session: Session, tree: Tree, unit: str) -> list[HarassmentContacts]:
    """Return the recipients of harassment reports for a unit's members, nearest unit first."""
    named = (session.get(HarassmentContacts, code) for code in tree.path(unit))
    return [each for each in named if each and _are_members(session, each.members)]


def list_contacts(session: Session, query: Paging) -> Page[HarassmentContacts]:
    """List each unit's two recipients of harassment reports, if both are still party members."""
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
    stored = StoredReport(unit=request.unit, text=request.text, reported_on=str(clock.today()))
    report = HarassmentReport(
        id=request.id,
        content=vault.encrypt(stored),
        digest=vault.digest("harassment_report", content),
        notice_due_at=_next_notice_time(),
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

    return create_one(
        session, report, check=address, is_replay=lambda stored: stored.digest == report.digest
    )


def _next_notice_time() -> datetime:
    due_at = datetime.combine(clock.today(), NOTICE_TIME)
    return (due_at if clock.now() < due_at else due_at + timedelta(days=1)).astimezone(UTC)


def alert_recipients(session: Session, now: datetime) -> None:
    query = select(HarassmentReport).where(HarassmentReport.notice_due_at <= now)
    reports = take_batch(
        session, query.order_by(HarassmentReport.id).with_for_update(), HarassmentReport.id
    )
    for report in reports:
        report.notice_due_at = None
    for member_id in sorted({each for report in reports for each in report.members}):
        outbox.append(session, ReportRecipientAlerted(member_id=member_id))


def describe_report(
    session: Session, vault: Vault, tree: Tree, report: HarassmentReport, reader: UUID
) -> HarassmentReportResponse:
    content, waiting = None, None
    if report.closure_of(reader) is None:
        stored = vault.decrypt_as(StoredReport, report.content)
        content = HarassmentReportContent(
            unit=stored["unit"],
            unit_name=tree.check_known(stored["unit"]).name,
            text=stored["text"],
            reported_on=date.fromisoformat(stored["reported_on"]),
        )
    if other := report.waiting_for(reader):
        waiting = WaitingRecipient(member_id=other, name=Names(session, vault, [other]).of(other))
    return HarassmentReportResponse(id=report.id, content=content, waiting=waiting)


def list_reports(session: Session, reader: UUID, query: Paging) -> Page[HarassmentReport]:
    """Return the harassment reports addressed to a current member, in descending id order."""
    statement = select(HarassmentReport).where(
        or_(HarassmentReport.first == reader, HarassmentReport.second == reader),
        exists().where(Member.id == reader, Member.status == "member"),
    )
    return page(session, statement, (HarassmentReport.id,), query)


def erase_expired_reports(database: Database, vaults: Vaults) -> None:
    """Erase the text and the recipients of the reports whose retention period has passed.

    Every report is decrypted, because its date is secret too. The empty row stays, so that exports
    can still leave out the access log's entries about the report.
    """
    with database.read_only() as session:
        stored = select(HarassmentReport.id, HarassmentReport.content)
        reports = session.execute(stored.where(HarassmentReport.content != b"")).all()
    before = clock.today() - RETENTION.harassment_reports
    for report_id, content in take_unless_failed(reports, HarassmentReport.id, lambda row: row.id):
        give_way()
        reported_on = vaults.open(database).decrypt_as(StoredReport, content)["reported_on"]
        if date.fromisoformat(reported_on) < before:
            with database.transaction() as session:
                report = update(HarassmentReport).filter_by(id=report_id)
                session.execute(report.values(content=b"", digest=b"", first=None, second=None))


def _are_members(session: Session, ids: Collection[UUID]) -> bool:
    query = select(func.count()).where(Member.id.in_(ids), Member.status == "member")
    return session.scalar(query) == len(ids)


class DailyHarassmentReports:
    """Limits the harassment reports a member sends per day, in memory so no sender is stored."""

    def __init__(self) -> None:
        self._day = date.min
        self._sent: Counter[UUID] = Counter()

    def count(self, member_id: UUID) -> None:
        """Count a new report. Raises TooManyRequests if the member has sent too many."""
        if self._day != clock.today():
            self._day, self._sent = clock.today(), Counter()
        if self._sent[member_id] >= MAX_DAILY_REPORTS:
            raise TooManyRequests("You have sent many reports today. Send this one tomorrow.")
        self._sent[member_id] += 1
