"""Scores how much support each unit needs, so that the unit above knows where to help first.

A unit gets one point for lacking a chair, one for each vacant role, one for 90 days without any
activity, and one for having fewer members than a year ago. For example, a branch that has two
vacancies and has shrunk from 40 members to 35 has a need of 3.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from typing import Annotated, NamedTuple

from sqlalchemy.orm import Session

from infra.programme.tree import Node, Tree
from infra.validation.fields import ChoiceField, UnitCode
from services.membership.organisation.unit_states import INACTIVE_AFTER, UnitState, read_unit_states
from services.membership.roles.models import REQUIRED_ROLES
from services.membership.roles.vacancies import vacancies_of_units

LISTED_KINDS = ("district", "branch", "association")
"""The kinds of child unit whose needs are listed."""

REPORTING_KINDS = ("party", "district", "branch")
"""The kinds of unit that get points for inactivity and for lacking a chair.

Other units may not record their work in Samtal.
"""


@dataclass(frozen=True, kw_only=True)
class NeedResponse:
    """A summary of how much support a unit needs.

    `need` is 0 for a unit without members, because nobody is there to support. `lacks_chair` is
    true if no officer of the unit can appoint others, and is always false for an association.

    `heard_on` is the last day in the past year when the unit or a descendant was active. New
    members, conversations, activities, courses, new roles and recorded commitments all count.
    `silent` is true if the unit has been inactive for more than 90 days. Associations are never
    silent, and neither are units that have had members in Samtal for less than 90 days.

    `open_agreements` counts the open agreements with the unit and its descendants. `follow_up_on`
    is the earliest of their planned end dates.
    """

    unit: UnitCode
    name: str
    need: int
    vacancies: list[Annotated[str, ChoiceField(*REQUIRED_ROLES)]]
    lacks_chair: bool
    silent: bool
    heard_on: date | None
    members: int
    members_a_year_ago: int
    open_agreements: int
    follow_up_on: date | None


@dataclass(frozen=True, kw_only=True)
class UnitNeedResponse(NeedResponse):
    """How much support a unit needs. `children` gives the same summary for each child unit."""

    children: list[NeedResponse]


def list_support_needs(session: Session, tree: Tree, unit: str, today: date) -> list[NeedResponse]:
    """Return the child units of `unit`, greatest need for support first."""
    return get_support_need(session, tree, unit, today).children


def get_support_need(session: Session, tree: Tree, unit: str, today: date) -> UnitNeedResponse:
    own = tree.check_known(unit)
    children = [tree.check_known(code) for code in tree.children(unit)]
    listed = [child for child in children if child.open and child.kind in LISTED_KINDS]
    described = [own, *listed]
    vacancies = vacancies_of_units(session, [node.code for node in described])
    states = read_unit_states(session, tree, unit, today)
    own_need, *child_needs = [
        _score_unit(tree, node, states, vacancies.get(node.code, []), today) for node in described
    ]
    return UnitNeedResponse(**vars(own_need), children=sorted(child_needs, key=_neediest_first))


def _score_unit(
    tree: Tree, node: Node, states: Mapping[str, UnitState], vacancies: list[str], today: date
) -> NeedResponse:
    """Score one unit. Its members, activity and agreements include those of the units below it."""
    subtree = [states[code] for code in tree.subtree(node.code)]
    members = sum(unit.members for unit in subtree)
    growth = sum(unit.growth for unit in subtree)
    is_established = any(unit.is_established for unit in subtree)
    heard_on = max((day for unit in subtree for day in unit.active_days), default=None)
    follow_up_days = [day for unit in subtree for day in unit.follow_up_days]

    is_inactive = heard_on is None or heard_on < today - INACTIVE_AFTER
    silent = is_inactive and is_established and node.kind in REPORTING_KINDS
    lacks_chair = not states[node.code].has_chair and node.kind in REPORTING_KINDS
    is_shrinking = growth < 0
    need = len(vacancies) + [lacks_chair, silent, is_shrinking].count(True)
    return NeedResponse(
        unit=node.code,
        name=node.name,
        need=need if members else 0,
        vacancies=vacancies,
        lacks_chair=lacks_chair,
        silent=silent,
        heard_on=heard_on,
        members=members,
        members_a_year_ago=members - growth,
        open_agreements=len(follow_up_days),
        follow_up_on=min(follow_up_days, default=None),
    )


class _NeedOrder(NamedTuple):
    """A sort key: the greatest need first, then the greatest loss. Empty units come last."""

    is_empty: bool
    negated_need: int
    share_of_last_years_members: float
    unit: str


def _neediest_first(need: NeedResponse) -> _NeedOrder:
    share = need.members / need.members_a_year_ago if need.members_a_year_ago else 1.0
    return _NeedOrder(
        is_empty=not need.members,
        negated_need=-need.need,
        share_of_last_years_members=share,
        unit=need.unit,
    )
