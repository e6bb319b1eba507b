"""Members who agreed to be asked to take small voluntary tasks, or to stand for elected office."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import ForeignKey, Row, Select, delete, false, func, or_, select
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.core.errors import Conflict, invalid
from infra.database import Base, UtcDateTime, upsert_all
from infra.database.paging import Page, page_of_rows
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import QueryBool, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes, provided_fields
from services.membership.member_details.formats import CONSENT_PERIOD
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import ContactResponse
from services.membership.member_details.vocabulary import VocabularyText, word_condition
from services.membership.roles.models import HeldRole

ConsentingMember = Row[UUID, str, list[str], list[str]]
"""`(id, unit, interests, competences)` of a member."""

ConsentSnapshot = dict[str, Any]
"""A consent as JSON, for undoing a merge. It is empty if the member has none."""


class TaskConsent(Base):
    """A member's consent to be asked about voluntary tasks or elected offices. No row means no."""

    __tablename__ = "willingness"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    tasks: Mapped[bool]
    offices: Mapped[bool]
    consent_at: Mapped[datetime] = mapped_column(UtcDateTime)
    notice_version: Mapped[int | None]


@dataclass(frozen=True, kw_only=True)
class WillingnessRequest:
    """Whether a member may be asked to take small voluntary tasks, and to stand for election."""

    tasks: bool
    offices: bool
    consent_at: Annotated[datetime, CONSENT_PERIOD]


@dataclass(frozen=True, kw_only=True)
class WillingnessPatch:
    """The answers that a member has changed, and when. Omitted answers are left unchanged."""

    tasks: bool = UNSET
    offices: bool = UNSET
    consent_at: Annotated[datetime, CONSENT_PERIOD]


@dataclass(frozen=True, kw_only=True)
class WillingnessResponse(WillingnessRequest):
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class WillingQuery(UnitPageQuery):
    """Filters for members who may be asked to take voluntary `tasks` or elected `offices`."""

    tasks: QueryBool | None = None
    offices: QueryBool | None = None
    competence: VocabularyText | None = None
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class WillingMember:
    """A member who agreed to be considered for voluntary tasks, elected offices or both.

    `held_roles` counts their current roles and tasks in the requested unit and below it. `name`
    requires the `X-Purpose` header and the `membership:names` scope. The scope
    `membership:nominations` adds the `contact` of members who agreed to elected offices.
    """

    member_id: UUID
    unit: UnitCode
    tasks: bool
    offices: bool
    consent_at: datetime
    interests: list[str]
    competences: list[str]
    held_roles: int
    name: str | None = UNSET
    contact: ContactResponse = UNSET


def set_consent(
    session: Session, member: Member, request: WillingnessRequest, notice_version: int | None = None
) -> TaskConsent:
    """Store whether a member may be asked about tasks and elected offices. Lock `member` first.

    `notice_version` is the notice that the member last saw when answering, if they ever have.
    """
    if member.status != "member":
        raise Conflict("not_current_member", "Only present members can agree to tasks and offices.")
    member.check_no_code_name()
    if request.consent_at > clock.now():
        message = "The instant is in the future. Use the present one or an earlier one."
        raise invalid("consent_at", message)
    return _upsert(session, member.id, request, notice_version)


def change_consent(session: Session, member: Member, request: WillingnessPatch) -> TaskConsent:
    """Store the answers that an officer records, and keep the others. Lock `member` first."""
    stored = session.get(TaskConsent, member.id) or TaskConsent(tasks=False, offices=False)
    answers = {"tasks": stored.tasks, "offices": stored.offices, **provided_fields(request)}
    return set_consent(session, member, WillingnessRequest(**answers), stored.notice_version)


def consenting_members(
    session: Session, tree: Tree, units: Collection[str], agreed: InstrumentedAttribute[bool]
) -> Sequence[ConsentingMember]:
    """Return the members in these units' subtrees who gave a consent, most recently joined first.

    `agreed` selects the consent: `TaskConsent.tasks` (to be asked about voluntary tasks) or
    `TaskConsent.offices` (to be asked to stand for election).
    """
    query = (
        select(Member.id, Member.unit, Member.interests, Member.competences)
        .where(Member.id.in_(select(TaskConsent.member_id).where(agreed)))
        .where(Member.current_condition())
        .where(or_(false(), *(subtree_condition(Member.unit, tree, unit) for unit in units)))
        .order_by(Member.joined_on.desc(), Member.id)
    )
    return session.execute(query).all()


def select_willing(tree: Tree, unit: str) -> Select[TaskConsent]:
    """Select the consents to tasks or elected offices of the members in a unit's subtree."""
    return (
        select(TaskConsent)
        .join(Member, Member.id == TaskConsent.member_id)
        .where(TaskConsent.tasks | TaskConsent.offices, subtree_condition(Member.unit, tree, unit))
        .where(Member.current_condition())
    )


def list_willing(session: Session, tree: Tree, query: WillingQuery) -> Page[Row[Any]]:
    """Return the members of a unit's subtree who are open to tasks or offices, newest first."""
    held = select(func.count()).where(
        HeldRole.member_id == Member.id,
        HeldRole.ended_on.is_(None),
        subtree_condition(HeldRole.unit, tree, query.unit),
    )
    columns: list[Any] = [
        TaskConsent.member_id, TaskConsent.tasks, TaskConsent.offices, TaskConsent.consent_at,
        Member.unit, Member.joined_on, Member.interests, Member.competences,
        held.scalar_subquery().label("held_roles"),
    ]  # fmt: skip
    statement = select_willing(tree, query.unit).where(
        bool_filter(TaskConsent.tasks.is_(True), query.tasks),
        bool_filter(TaskConsent.offices.is_(True), query.offices),
        word_condition(session, Member.competences, "competence", query.competence),
        *equality_filters(TaskConsent, query, "member_id"),
    )
    order = (Member.joined_on, TaskConsent.member_id)
    return page_of_rows(session, statement.with_only_columns(*columns), order, query)


def export_consents(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    consent = session.get(TaskConsent, member_id)
    if consent is None:
        return []
    request = from_attributes(WillingnessRequest, consent)
    return [{**vars(request), "notice_version": consent.notice_version}]


def erase_consents(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(TaskConsent).where(TaskConsent.member_id.in_(member_ids)))


def reassign_consents(session: Session, from_id: UUID, into_id: UUID) -> None:
    """When two members are merged, keep the more recent of their consents to tasks and offices."""
    merged = session.get(TaskConsent, from_id)
    target = session.get(TaskConsent, into_id)
    if merged is not None and (target is None or target.consent_at < merged.consent_at):
        _upsert(
            session, into_id, from_attributes(WillingnessRequest, merged), merged.notice_version
        )
    erase_consents(session, from_id)


def snapshot_consent(session: Session, member_id: UUID) -> ConsentSnapshot:
    query = select(TaskConsent.__table__).filter_by(member_id=member_id)
    if row := session.execute(query).first():
        values = {name: getattr(row, name) for name in ("tasks", "offices", "notice_version")}
        return values | {"consent_at": row.consent_at.isoformat()}
    return {}


def restore_consent(session: Session, member_id: UUID, snapshot: ConsentSnapshot) -> None:
    erase_consents(session, member_id)
    if snapshot:
        values = snapshot | {"consent_at": datetime.fromisoformat(snapshot["consent_at"])}
        session.add(TaskConsent(member_id=member_id, **values))


def _upsert(
    session: Session, member_id: UUID, request: WillingnessRequest, notice_version: int | None
) -> TaskConsent:
    row = {"member_id": member_id, **vars(request), "notice_version": notice_version}
    upsert_all(
        session, TaskConsent, [row], overwrite=["tasks", "offices", "consent_at", "notice_version"]
    )
    return TaskConsent(**row)
