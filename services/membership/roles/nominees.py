"""Lets members nominate each other for elections.

The nominator types a name, and never learns whether it is a member's. The nominating committee then
*matches* the nomination to a member in the register, which sets `nominee_id`.

A match shows the committee the nominee's contact details. It is therefore final, and nobody may
match their own nomination unless they can read contact details anyway (`membership:contacts`).
Otherwise one person in the committee could use nominations to read everybody's details.

`nominee_privacy.py` exports and erases nominations, and is the reader of the two name indexes.
"""

from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, TypedDict
from uuid import UUID

from sqlalchemy import (
    ForeignKey,
    LargeBinary,
    Select,
    String,
    delete,
    false,
    select,
    update,
)
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, Forbidden, TooManyRequests, invalid
from infra.core.ids import new_id
from infra.database import Base, Created
from infra.database.idempotent_create import create_one, sent_values
from infra.database.paging import Page, page
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.fields import NewId, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes
from services.membership.member_details.attempts import count_attempt
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import blind_index_of_prefix
from services.membership.member_details.name_words import name_parts
from services.membership.member_details.permissions import CONTACTS_SCOPE
from services.membership.member_details.queries import lock_eligible_member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import ContactResponse, MemberView

NOMINATIONS_SCOPE = "membership:nominations"
MAX_DAILY_NOMINATIONS = 20


class NominationContent(TypedDict):
    """What the nominator wrote, stored as encrypted JSON."""

    name: str
    role: str
    reason: str | None


class Nomination(Base):
    """A member's nomination of somebody by name. `nominee_id` is set once they are identified.

    `content` has the name, role and reason, encrypted. Hashes of the nominee's first and last name
    are stored, so that the nomination can be found if the nominee is erased.
    """

    __tablename__ = "nomination"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    made_on: Mapped[date]
    nominator_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    nominee_id: Mapped[UUID | None] = mapped_column(ForeignKey("member.id"))
    # The first match was wrong, and has been replaced.
    is_match_final: Mapped[bool] = mapped_column(default=False, server_default=false())
    content: Mapped[bytes] = mapped_column(LargeBinary)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    first_name_index: Mapped[bytes] = mapped_column(LargeBinary)
    last_name_index: Mapped[bytes] = mapped_column(LargeBinary)


@dataclass(frozen=True, kw_only=True)
class NominationRequest:
    """A nomination for an election in `unit`, which is the nominator's unit or a unit above it."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, Text(2, 100)]
    role: Annotated[str, Text(1, 80)]
    reason: Annotated[str | None, Text(1, 1000)] = None


@dataclass(frozen=True, kw_only=True)
class OwnUnit:
    code: UnitCode
    name: str


@dataclass(frozen=True, kw_only=True)
class NominationResponse:
    id: UUID


@dataclass(frozen=True, kw_only=True)
class MatchRequest:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ListedNomination:
    """A nomination in a list. `contact` is set if the nominee is a known member of the unit."""

    id: UUID
    made_on: date
    name: str
    role: str
    reason: str | None
    nominator_id: UUID
    nominator_name: str | None = UNSET
    nominee_id: UUID | None
    is_match_final: bool
    """Whether the match has been corrected, which is allowed once."""
    contact: ContactResponse = UNSET


def nominate(
    session: Session, tree: Tree, vault: Vault, member: Member, request: NominationRequest
) -> Created[Nomination]:
    """Store an election nomination made by `member`, whose row the caller must have locked."""
    if member.confirmed_at is None:
        raise Forbidden(
            "Your membership is not confirmed yet. Nominate once it is.",
            code="membership_unconfirmed",
        )
    if request.unit not in tree.path(member.unit):
        raise invalid("unit", "You do not belong to this unit. Use your own, or one above it.")
    first_name = name_parts(request.name)[0]
    last_name = name_parts(request.name)[-1]
    nomination = Nomination(
        id=request.id,
        unit=request.unit,
        made_on=clock.today(),
        nominator_id=member.id,
        nominee_id=None,
        content=vault.encrypt(
            NominationContent(name=request.name, role=request.role, reason=request.reason)
        ),
        digest=vault.digest("nomination", sent_values(request)),
        first_name_index=blind_index_of_prefix(vault, first_name),
        last_name_index=blind_index_of_prefix(vault, last_name),
    )

    def count_against_daily_limit() -> None:
        is_within_limit = count_attempt(
            session, vault, "nomination", str(member.id), MAX_DAILY_NOMINATIONS
        )
        if not is_within_limit:
            raise TooManyRequests("You have nominated many in 24 hours. Try again tomorrow.")

    return create_one(
        session,
        nomination,
        check=count_against_daily_limit,
        is_replay=lambda row: row.digest == nomination.digest,
    )


def select_nominations(unit: str) -> Select[Nomination]:
    """Select the nominations for the unit's own elections, without those of its descendants."""
    return select(Nomination).where(Nomination.unit == unit)


def list_nominations(
    view: MemberView, tree: Tree, vault: Vault, query: UnitPageQuery
) -> Page[ListedNomination]:
    """Return a unit's nominations, newest first, and log the access to each member shown."""
    order = (Nomination.made_on, Nomination.id)
    rows = page(view.session, select_nominations(query.unit), order, query)

    def is_in_unit(code: str) -> bool:
        return tree.within(code, query.unit)

    nominee_condition = (
        Member.id.in_([nomination.nominee_id for nomination in rows.items])
        & Member.current_condition()
    )
    nominee_ids = view.session.scalars(select(Member.id).where(nominee_condition)).all()
    contacts = view.contacts(nominee_ids, is_in_unit)
    names = view.names({nomination.nominator_id for nomination in rows.items}, is_in_unit)
    items = [
        from_attributes(
            ListedNomination,
            nomination,
            **vault.decrypt_as(NominationContent, nomination.content),
            nominator_name=names[nomination.nominator_id],
            contact=contacts.get(nomination.nominee_id, UNSET) if nomination.nominee_id else UNSET,
        )
        for nomination in rows.items
    ]
    return Page(items, rows.next)


def match_nomination(
    session: Session, tree: Tree, caller: Caller, nomination: Nomination, member_id: UUID
) -> None:
    """Match a nomination to the member whom it names. The nomination must be locked.

    A match shows the member's contact details to the committee, so it can be corrected only once.
    """
    if nomination.nominee_id == member_id:
        return
    if nomination.is_match_final:
        raise Conflict(
            "nomination_matched",
            "The match has already been corrected once. Discard the nomination if it is wrong.",
        )
    if caller.subject == str(nomination.nominator_id) and CONTACTS_SCOPE not in caller.scopes:
        raise Forbidden(
            "You made this nomination. Ask somebody else in the committee to match it.",
            code="own_nomination",
        )
    # This raises Invalid unless the nominee is a current member of the nomination's unit.
    lock_eligible_member(session, tree, member_id, nomination.unit, "member_id", clock.today())
    nomination.is_match_final = nomination.nominee_id is not None
    nomination.nominee_id = member_id


def delete_old_nominations(session: Session) -> None:
    session.execute(
        delete(Nomination).where(Nomination.made_on < clock.today() - RETENTION.nominations)
    )


def reassign_nominations(session: Session, from_id: UUID, into_id: UUID) -> None:
    for column in (Nomination.nominator_id, Nomination.nominee_id):
        session.execute(update(Nomination).where(column == from_id).values({column: into_id}))
