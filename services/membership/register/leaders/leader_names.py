"""Adds people's names to what campaign knows about the leaders and attendees of activities.

Campaign has only ids, and decides which of them the caller may see. An `Offer` here is a
politician's offer to lead activities, and has nothing to do with offers of training.
"""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.contracts.leaders import Byline, Leader, Offer, Sheet, SheetEntry
from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.localisation.texts import TEXTS
from infra.programme.tree import ROOT, Tree
from infra.programme.vocabulary import ELECTED_OFFICE
from infra.validation.fields import UnitCode
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes, not_none
from services.membership.joining.prospects.submissions import reused_prospects
from services.membership.member_details.later_names import find_hidden_names
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck, allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView
from services.membership.member_details.vocabulary import VocabularyText
from services.membership.register.lists.profiles import NamesRequest, read_names
from services.membership.roles.models import HeldRole
from services.membership.welcome.contacts import visible_details

MAX_ACTIVITIES = 100
LEADING = TEXTS["purposes"]["leading"]
FINDING = TEXTS["purposes"]["finding_leader"]


@dataclass(frozen=True, kw_only=True)
class LeadersSearch:
    activity_ids: Annotated[list[UUID], Length(max=MAX_ACTIVITIES)]


@dataclass(frozen=True, kw_only=True)
class NamedLeader:
    """An activity's leader. `titles` are the leader's public offices.

    Only organisers and the unit's members get `phone` and `email`, and only if the leader agrees.
    """

    activity_id: UUID
    name: str
    titles: list[str]
    phone: str | None
    email: str | None


@dataclass(frozen=True, kw_only=True)
class OffersQuery(Paging):
    """Filters the politicians who are willing to lead activities, by home district and topic."""

    district: UnitCode = ROOT
    topic: VocabularyText | None = None


@dataclass(frozen=True, kw_only=True)
class NamedOffer(Offer):
    name: str
    titles: list[str]
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class NamedEntry(SheetEntry):
    """An attendee. `name` is null for the activity's leader and for people in other units."""

    name: str | None


@dataclass(frozen=True, kw_only=True)
class NamedSheet:
    """An attendance sheet, whose first entry is the leader. `guests` counts unlisted guests."""

    entries: list[NamedEntry]
    guests: int


def _public_office_condition() -> ColumnElement[bool]:
    public_condition = (HeldRole.role == ELECTED_OFFICE) & (HeldRole.sphere == "public")
    return public_condition & HeldRole.elected_condition()


def _titles(session: Session, member_id: UUID) -> list[str]:
    query = select(HeldRole.title).filter_by(member_id=member_id).where(_public_office_condition())
    return sorted({title for title in session.scalars(query) if title})


def name_leaders(
    view: MemberView, vault: Vault, can_access: UnitAccessCheck, leaders: Collection[Leader]
) -> list[NamedLeader]:
    """Return the names of activities' leaders.

    A leader who has accepted is named freely. Somebody who has only been asked has not agreed to
    that, so they are named only if they hold a public office or the caller has access to their
    unit, and the reading is recorded in their access log. A leader who has left the caller's unit
    and changed their name is left out.
    """
    session = view.session
    named = []
    ids_to_log = set()
    hidden_ids = find_hidden_names(session, [leader.member_id for leader in leaders])
    for leader in leaders:
        member = session.get(Member, leader.member_id)
        titles = _titles(session, leader.member_id)
        # Campaign may not yet know that the member has left.
        if member is None or member.status != "member" or member.id in hidden_ids:
            continue
        if not leader.has_accepted:
            if not (titles or can_access(member.unit)):
                continue
            ids_to_log.add(member.id)
        details = visible_details(session, vault, member.id) if leader.shows_details else {}
        named.append(
            NamedLeader(
                activity_id=leader.activity_id,
                name=vault.decrypt(member.personal)["name"],
                titles=titles,
                phone=details.get("phone"),
                email=details.get("email"),
            )
        )
    view.log(ids_to_log, "list")  # The access log says that the name was shown in a list.
    return named


def get_byline(session: Session, vault: Vault, member_id: UUID) -> Byline:
    """Return a name with its public offices, such as "Anna Berg, kommunalråd"."""
    member = session.get(Member, member_id)
    if member is None or member.status != "member":
        return Byline(text=None)
    name = vault.decrypt(member.personal)["name"]
    return Byline(text=", ".join([name, *_titles(session, member_id)]))


def name_offers(
    view: MemberView, tree: Tree, offers: Collection[Offer], query: OffersQuery
) -> Page[NamedOffer]:
    """Return a page of the offers from current members who hold a public office, with names."""
    session = view.session
    by_member = {offer.member_id: offer for offer in offers}
    statement = select(Member).where(
        Member.id.in_(by_member),
        Member.id.in_(select(HeldRole.member_id).where(_public_office_condition())),
        Member.current_condition(),
        subtree_condition(Member.unit, tree, query.district),
    )
    members = page(session, statement, (Member.id,), query, ascending=True)
    names = view.names([member.id for member in members.items], allow_all_units)
    items = [
        from_attributes(
            NamedOffer,
            by_member[member.id],
            name=not_none(names[member.id]),
            titles=_titles(session, member.id),
            unit_name=tree.check_known(member.unit).name,
        )
        for member in members.items
    ]
    return Page(items, members.next)


def name_sheet(view: MemberView, vault: Vault, units: Collection[str], sheet: Sheet) -> NamedSheet:
    """Add names to an attendance sheet, for the people in `units`, and log the access to each."""
    others = sheet.entries[1:]  # The first entry is the leader.
    # An interest form with a known e-mail address is added to the existing prospect. A leader could
    # therefore sign up with a made-up name and somebody's e-mail address, and read the owner's name
    # here. So leave out the prospects that have forms from several people.
    reused = reused_prospects(view.session, [entry.id for entry in others])
    request = NamesRequest(
        members=[entry.id for entry in others if entry.is_member],
        prospects=[entry.id for entry in others if not entry.is_member and entry.id not in reused],
    )
    people = read_names(view, vault, lambda unit: unit in units, request, seated=frozenset()).items
    names = {person.id: person.name for person in people}
    entries = [
        from_attributes(NamedEntry, entry, name=names.get(entry.id)) for entry in sheet.entries
    ]
    return NamedSheet(entries=entries, guests=sheet.guests)
