"""Lists the members or prospects whom a message is for, without decrypting anything.

The mail service asks for one page of ids at a time. A request names some units and a list, such as
the `unpaid` members of Malmö, and can narrow that by role, interest or competence.
"""

from collections.abc import Collection
from dataclasses import replace
from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, select, true
from sqlalchemy.orm import Session, aliased

from infra.contracts.recipients import (
    AUDIENCE_PAGE_SIZE,
    AudienceCounts,
    AudiencePage,
    AudienceRequest,
    Senders,
)
from infra.domain.organisation.roles import BOARD_ROLES
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.programme.vocabulary import ELECTED_OFFICE
from services.membership.joining.prospects.mail_list import mail_list_condition
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.bounces import bounced_condition
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.transfers import after_past_departure_condition
from services.membership.member_details.unit_versions import UnitVersion
from services.membership.panel.models import SampledMember
from services.membership.register.lists.named_lists import (
    interest_and_competence_condition,
    lists_of_current_members,
)
from services.membership.roles.models import HeldRole

MAX_INDEXED_UNITS = 50
"""Above this many units, scanning members by id is faster than using the index on `unit`."""


def list_audience(
    session: Session, tree: Tree, request: AudienceRequest, *conditions: ColumnElement[bool]
) -> AudiencePage:
    person = _model_of(request)
    query = select(
        person.id,
        person.email_index.is_not(None).label("has_address"),
        bounced_condition(person.id, person.email_index).label("bounced"),
    ).where(*_conditions(session, tree, request), *conditions)
    rows = session.execute(query.order_by(person.id).limit(AUDIENCE_PAGE_SIZE)).all()
    # If a requested unit has been merged into another, its members have moved there, so list the
    # page again with that unit added. Check this last, to notice a merge during the query above.
    if successors := _find_successors(session, request):
        wider_request = replace(request, units=request.units + successors)
        return list_audience(session, tree, wider_request, *conditions)
    return AudiencePage(
        reachable=[
            person_id for person_id, has_address, bounced in rows if has_address and not bounced
        ],
        no_address=[person_id for person_id, has_address, _ in rows if not has_address],
        bounced_before=[person_id for person_id, _, bounced in rows if bounced],
        next=rows[-1].id if len(rows) == AUDIENCE_PAGE_SIZE else None,
    )


def _find_successors(session: Session, request: AudienceRequest) -> list[str]:
    """Return the units that the request's units were merged into, unless it already has them."""
    if request.member_list == "board":
        # A merged unit's board is dissolved, and the successor's board are other people.
        return []
    if request.in_units_since:
        # Such a request already finds the members who have been moved out of its units.
        return []
    latest_condition = (UnitVersion.unit == Unit.code) & (UnitVersion.version == Unit.version)
    merges = select(UnitVersion.merged_into).where(latest_condition, Unit.code.in_(request.units))
    return [
        successor
        for successor in session.scalars(merges)
        if successor and successor not in request.units
    ]


def count_audience(session: Session, tree: Tree, request: AudienceRequest) -> AudienceCounts:
    person = _model_of(request)
    query = select(
        func.count(),
        func.count().filter(person.email_index.is_(None)),
        func.count().filter(bounced_condition(person.id, person.email_index)),
    ).where(*_conditions(session, tree, request))
    total, no_address, bounced = session.execute(query.select_from(person)).one()
    return AudienceCounts(
        reachable=total - no_address - bounced, no_address=no_address, bounced_before=bounced
    )


def list_senders(session: Session, tree: Tree, member_id: UUID) -> Senders:
    """Return the units whose mailings a member may read: the member's own, and those above it.

    A former or unconfirmed member may read none.
    """
    reader_condition = Member.current_condition() & Member.confirmed_at.is_not(None)
    unit = session.scalar(select(Member.unit).where(Member.id == member_id, reader_condition))
    return Senders(units=list(tree.path(unit)) if unit else [])


def _model_of(request: AudienceRequest) -> type[Member] | type[Prospect]:
    return Prospect if request.member_list == "prospects" else Member


def _conditions(
    session: Session, tree: Tree, request: AudienceRequest
) -> list[ColumnElement[bool]]:
    person = _model_of(request)
    if person is Prospect:
        conditions = [mail_list_condition(session, tree, request)]
    else:
        conditions = _member_conditions(session, tree, request)
    if request.member_ids is not None:
        conditions.append(person.id.in_(request.member_ids))
    if request.after is not None:
        conditions.append(person.id > request.after)
    return conditions


def _member_conditions(
    session: Session, tree: Tree, request: AudienceRequest
) -> list[ColumnElement[bool]]:
    lists = lists_of_current_members() | {"board": _on_board_condition(request.units)}
    unit_condition = _in_units_condition(tree, request.units)
    if request.in_units_since is not None and ROOT not in request.units:
        unit_condition |= _in_units_since_condition(session, request.units, request.in_units_since)
    if request.is_by_role:
        # For mail to a board or to a role's holders, the role's unit counts, not the member's own.
        unit_condition = true()
    conditions = [
        Member.current_condition(),
        unit_condition,
        lists[request.member_list],
        interest_and_competence_condition(session, request.interest, request.competence),
    ]
    if request.role is not None:
        # A district's mail "to the treasurers" is for those of the units below it, not for its own.
        subtrees = {code for unit in request.units for code in tree.subtree(unit)}
        units_below = subtrees - set(request.units)
        conditions.append(_holder_condition(HeldRole.role == request.role, units_below))
    if request.only_confirmed:
        conditions.append(Member.confirmed_at.is_not(None))
    if request.confirmed_by is not None:
        confirmation_deadline = request.confirmed_by
        conditions.append(Member.confirmed_at <= confirmation_deadline)
    if request.draw_id is not None:
        # The message is for one random sample of the member panel.
        drawn = select(SampledMember.member_id).where(SampledMember.draw_id == request.draw_id)
        conditions.append(Member.id.in_(drawn))
    return conditions


def _on_board_condition(units: list[str]) -> ColumnElement[bool]:
    """SQL condition: the member has a board role, or an elected office that is not a public one."""
    party_office_condition = (HeldRole.role == ELECTED_OFFICE) & (HeldRole.sphere == "party")
    return _holder_condition(HeldRole.role.in_(BOARD_ROLES) | party_office_condition, units)


def _holder_condition(
    role_condition: ColumnElement[bool], units: Collection[str]
) -> ColumnElement[bool]:
    held_condition = HeldRole.ended_on.is_(None) & (HeldRole.started_on <= clock.today())
    holders = select(HeldRole.member_id).where(role_condition, held_condition, ~HeldRole.voided)
    return Member.id.in_(holders.where(HeldRole.unit.in_(units)))


def _in_units_condition(tree: Tree, units: list[str]) -> ColumnElement[bool]:
    if ROOT in units:
        return true()
    codes = {code for unit in units for code in tree.subtree(unit)}
    if len(codes) <= MAX_INDEXED_UNITS:
        return Member.unit.in_(codes)
    # Appending "" changes no value, but keeps the database from using the index on `unit`.
    return (Member.unit + "").in_(codes)


def _in_units_since_condition(
    session: Session, units: list[str], since: date
) -> ColumnElement[bool]:
    """SQL condition: the member was in or below one of the units, on some day from `since` on.

    A member can leave a unit by a transfer, or because their own unit gets another parent. A merge
    of two units does both.
    """
    codes = _subtrees_since(session, units, since)
    moved = select(Transfer.member_id).where(
        Transfer.from_unit.in_(codes), Transfer.on >= since, ~after_past_departure_condition()
    )
    return Member.unit.in_(codes) | Member.id.in_(moved)


def _subtrees_since(session: Session, units: list[str], since: date) -> set[str]:
    """Return the units, and every unit that has been below one of them from `since` on.

    Each change of a unit, such as a new parent, adds a `UnitVersion`. This walks down the tree one
    level at a time, through all versions except those that were replaced before `since`.
    """
    later = aliased(UnitVersion)
    replaced_condition = exists().where(
        later.unit == UnitVersion.unit,
        later.version > UnitVersion.version,
        later.valid_from < since,
    )
    codes = set(units)
    level = set(units)
    while level:
        children = select(UnitVersion.unit).where(
            UnitVersion.parent.in_(level), ~replaced_condition
        )
        level = set(session.scalars(children)) - codes
        codes |= level
    return codes
