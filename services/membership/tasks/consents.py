"""Members who agreed to be considered for tasks or elected posts."""

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, Row, delete, or_, select
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant, upsert_all
from infra.database.queries import get_row, is_within
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault
from services.membership.tasks.schemas import WillingnessRequest

ConsentingMember = Row[UUID, str, list[str], list[str]]
"""`(id, unit, interests, competences)` of a member."""


class TaskConsent(Base):
    """A member's consent to be considered for tasks or elected posts.

    A member without a row has not consented.
    """

    __tablename__ = "willingness"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    tasks: Mapped[bool]
    posts: Mapped[bool]
    consent_at: Mapped[datetime] = mapped_column(Instant)


def set_consent(session: Session, member_id: UUID, request: WillingnessRequest) -> TaskConsent:
    """Store the member's consent, replacing any earlier one."""
    member = get_row(session, Member, member_id, lock=True)
    if member.status != "member":
        raise Conflict("Only present members can agree to tasks and posts.")
    if request.consent_at > clock.now():
        message = "The instant is in the future. Use the present one or an earlier one."
        raise invalid("consent_at", message)
    return _upsert(session, member.id, request)


def consenting_members(
    session: Session, tree: Tree, units: Collection[str], agreed: InstrumentedAttribute[bool]
) -> Sequence[ConsentingMember]:
    """Return the consenting members in these units' subtrees, most recently joined first.

    The `agreed` argument is the consent column to check: `TaskConsent.tasks` or
    `TaskConsent.posts`.
    """
    query = (
        select(Member.id, Member.unit, Member.interests, Member.competences)
        .join(TaskConsent, TaskConsent.member_id == Member.id)
        .where(agreed, Member.status == "member", Member.is_visible())
        .where(or_(*(is_within(Member.unit, tree, unit) for unit in units)))
        .order_by(Member.joined_on.desc(), Member.id)
    )
    return session.execute(query).all()


def export_consents(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    consent = session.get(TaskConsent, member_id)
    return [] if consent is None else [vars(from_attributes(WillingnessRequest, consent))]


def erase_consents(session: Session, member_id: UUID) -> None:
    session.execute(delete(TaskConsent).where(TaskConsent.member_id == member_id))


def reassign_consents(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Keep the more recent consent when two members are merged."""
    merged, target = session.get(TaskConsent, from_id), session.get(TaskConsent, into_id)
    if merged is not None and (target is None or target.consent_at < merged.consent_at):
        _upsert(session, into_id, from_attributes(WillingnessRequest, merged))
    erase_consents(session, from_id)


def _upsert(session: Session, member_id: UUID, request: WillingnessRequest) -> TaskConsent:
    row = {"member_id": member_id, **vars(request)}
    upsert_all(session, TaskConsent, [row], "tasks", "posts", "consent_at")
    return TaskConsent(**row)
