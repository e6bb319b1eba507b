"""Lists expiring mandates and candidates for a nominating committee."""

from collections import defaultdict
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import Select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, QueryInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.roles.events import SPHERES, Role
from services.membership.roles.held_roles import select_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RolesQuery
from services.membership.roles.willingness import TaskConsent, consenting_members

MAX_CANDIDATES = 50
"""The maximum number of member ids listed per competence."""


@dataclass(frozen=True, kw_only=True)
class NominationsQuery(UnitPageQuery):
    """Selects the roles and elected offices whose terms end within `months` months."""

    months: Annotated[int, QueryInt(0, 120)] = 12


@dataclass(frozen=True, kw_only=True)
class Mandate:
    """A role or an elected office whose term ends soon, or has expired.

    The holder's `name` requires the `X-Purpose` header and the scope `membership:names`.
    """

    id: UUID
    unit: UnitCode
    role: Role
    title: str | None
    sphere: Annotated[str | None, ChoiceField(*SPHERES)]
    member_id: UUID
    mandate_until: date
    name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class Candidates:
    """The members who are willing to stand for election and have a given `competence` (skill).

    `members` is their total number. `member_ids` lists up to 50 of them.
    """

    competence: str
    members: int
    member_ids: list[UUID]


@dataclass(frozen=True, kw_only=True)
class Holders:
    """The number of elected officials, with demographic statistics for a district or the party.

    `young` and `women` are fractions of the officials whose age or gender is known. `age_unknown`
    and `gender_unknown` count the other officials, or are null if there are none. `union` is the
    fraction who have stated a union. A fraction is null if the group is too small to publish.
    """

    members: int
    young: float | None
    union: float | None
    women: float | None
    age_unknown: int | None
    gender_unknown: int | None


@dataclass(frozen=True, kw_only=True)
class NominationsResponse:
    """A page of elected offices that end soon. `candidates` and `holders` are not paginated."""

    items: list[Mandate]
    next: str | None
    candidates: list[Candidates]
    holders: Holders


def select_ending_mandates(tree: Tree, query: NominationsQuery) -> Select[HeldRole]:
    until = clock.add_months(clock.today(), query.months)
    held = select_roles(tree, RolesQuery(unit=query.unit, open=True))
    return held.where(HeldRole.mandate_until <= until)


def ending_mandates(session: Session, tree: Tree, query: NominationsQuery) -> Page[HeldRole]:
    """Return the subtree's roles whose terms end soon or have expired, earliest first."""
    order = (HeldRole.mandate_until, HeldRole.id)
    return page(session, select_ending_mandates(tree, query), order, query, ascending=True)


def candidates_by_competence(session: Session, tree: Tree, unit: str) -> list[Candidates]:
    """Return the members willing to stand for elected offices, grouped by competence."""
    by_competence: dict[str, list[UUID]] = defaultdict(list)
    for member in consenting_members(session, tree, [unit], TaskConsent.offices):
        for competence in member.competences:
            by_competence[competence].append(member.id)
    return [
        Candidates(competence=word, members=len(ids), member_ids=ids[:MAX_CANDIDATES])
        for word, ids in sorted(by_competence.items())
    ]


def select_elected(tree: Tree, unit: str) -> Select[HeldRole]:
    return select_roles(tree, RolesQuery(unit=unit, elected=True))
