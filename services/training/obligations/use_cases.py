"""Creates the party's obligations to offer members training, and keeps their status up to date.

Obligations open in three ways: when a member joins (`open_obligations`), when a member is elected
(`recompute_leader_education`), and when the operator makes the digital introduction due for
existing members (`open_introductions`). After any other change, `recompute_members` updates them.

An obligation has two counters. `version` rises with each event that is published about it, whereas
`revision` is the member's, and rises when a registrar corrects their memberships.

It also has three units: `opened_in` is where the member joined, `unit` owes the offer now, and
`counted_in` keeps it in the statistics of a unit that the member left after the deadline's year.

A membership is identified by its member, `joined_on` and `previous_left_on`. The last is needed
because a member can leave and rejoin on the day they joined.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date, datetime
from types import MappingProxyType
from typing import NamedTuple
from uuid import UUID, uuid5

from sqlalchemy import ColumnElement, Select, exists, func, select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import insert_ignore
from infra.database.bulk import flush_all
from infra.database.queries import among_condition, subtree_condition
from infra.domain.date_checks import check_not_future
from infra.events import outbox
from infra.events.event import Event
from infra.events.versions import next_version
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.partial_dates import LONG_AGO
from services.training.known_members import (
    KnownMember,
    MembershipEnd,
    MembershipStart,
    MergedMember,
    Transfer,
    create_and_lock_members,
    store_revisions,
    void_condition,
)
from services.training.obligations.deadlines import (
    INTRODUCTION,
    LEADERS,
    MONTHS,
    deadlines_of_new_membership,
)
from services.training.obligations.elected_offices import elected_offices
from services.training.obligations.events import ObligationEvent, ObligationOpened
from services.training.obligations.member_state import MemberStates, member_states
from services.training.obligations.models import LOCK_ORDER, RECOMPUTED_COLUMNS, Obligation
from services.training.obligations.schemas import JoinedSourceData, OpeningRequest


class BatchResult(NamedTuple):
    """How many training obligations one batch processed, and how many of them it changed."""

    selected: int
    changed: int


Causes = Mapping[UUID, Event[object] | None]
"""Maps each changed member's id to the event that caused the change, or to None."""


class _Opening(NamedTuple):
    """An obligation that is not stored yet, and the event that gave rise to it, if any."""

    obligation: Obligation
    cause: Event[object] | None


def recompute_members(session: Session, causes: Causes) -> None:
    """Recompute the obligations to offer these members training, and publish what changed."""
    # Lock before reading the members' state, so that changes committed during the wait are seen.
    by_member = lock_obligations(session, causes.keys())
    obligations = [obligation for group in by_member.values() for obligation in group]
    recompute_obligations(session, obligations, member_states(session, by_member.keys()), causes)


def recompute_obligations(
    session: Session,
    obligations: Collection[Obligation],
    states: MemberStates,
    causes: Causes = MappingProxyType({}),
) -> None:
    """Recompute these obligations and publish the changes. They must already be locked."""
    events = []
    changed = []
    for obligation in obligations:
        event_cls = obligation.recompute(states[obligation.member_id])
        if event_cls is not None:
            obligation.version = next_version(session, obligation.version)
            events.append((obligation.event(event_cls), causes.get(obligation.member_id)))
        if event_cls is not None or session.is_modified(obligation):
            changed.append(obligation)
    flush_all(session, Obligation, changed, *RECOMPUTED_COLUMNS, "version")
    outbox.append_all(session, events)


def lock_obligations(
    session: Session, members: Collection[UUID]
) -> defaultdict[UUID, list[Obligation]]:
    """Lock the members' obligations until the commit, and return them by member, oldest first."""
    query = (
        select(Obligation)
        .where(among_condition(session, Obligation.member_id, members))
        .order_by(*LOCK_ORDER)
    )
    obligations: defaultdict[UUID, list[Obligation]] = defaultdict(list)
    for obligation in session.scalars(query.with_for_update()):
        obligations[obligation.member_id].append(obligation)
    for group in obligations.values():
        group.sort(key=lambda obligation: (obligation.opened_on, obligation.id))
    return obligations


ID_NAMESPACE = UUID("6f1c1f6e-3d0b-5c0e-9d55-2f5a3c1c7b10")
"""The UUID namespace of training obligation ids. Changing it would duplicate every obligation."""


def open_obligations(session: Session, starts: Sequence[Event[JoinedSourceData]]) -> None:
    """Store each `member_joined` event and create its training obligations, idempotently.

    The result does not depend on the order in which a member's events arrive. An event about a
    pseudonymised member (`has_code_name`) stores no membership and creates no obligations.
    """
    create_and_lock_members(session, {start.data.member_id for start in starts})
    store_revisions(session, starts)
    rows = [
        MembershipStart(
            member_id=start.data.member_id,
            event_id=start.id,
            joined_on=start.data.joined_on,
            previous_left_on=start.data.previous_left_on,
            unit=start.data.unit,
            revision=start.data.revision,
        )
        for start in starts
        if not start.data.has_code_name
    ]
    insert_ignore(session, MembershipStart, rows, returning="event_id")
    openings = [
        _Opening(obligation, cause=start)
        for start in starts
        for obligation in _obligations_of_new_membership(start)
    ]
    _insert_and_publish(session, openings)
    corrections = [start for start in starts if start.data.is_correction]
    if corrections:
        _apply_corrections(session, corrections)
    # A return on the day of a departure takes that day's later transfers from the old membership.
    returns = [start for start in starts if start.data.joined_on == start.data.previous_left_on]
    if returns:
        recompute_members(session, {start.data.member_id: start for start in returns})


def refile_returned_members(session: Session) -> None:
    """Recompute the obligations of those who were transferred, left and rejoined on one day.

    An earlier version stored such obligations under the wrong unit.
    """
    query = select(MembershipStart.member_id).where(
        MembershipStart.joined_on == MembershipStart.previous_left_on,
        Transfer.member_id == MembershipStart.member_id,
        Transfer.moved_on == MembershipStart.joined_on,
    )
    if member_ids := set(session.scalars(query)):
        create_and_lock_members(session, member_ids)
        recompute_members(session, dict.fromkeys(member_ids))


def _apply_corrections(session: Session, starts: Sequence[Event[JoinedSourceData]]) -> None:
    """Keep the obligations whose memberships a correction has left in place, and cancel the others.

    A correction publishes all the member's memberships again with a higher revision, and an
    obligation with a lower revision than its member is cancelled when it is recomputed.

    For example, a registrar voids Anna's departure, so her joining on 10 January comes again with
    revision 1. Her obligations from that day get revision 1, and stay valid. If the registrar had
    changed the day to 12 January, she would have got new obligations, and the old ones would have
    kept revision 0.
    """
    causes = {start.data.member_id: start for start in starts}
    obligations = lock_obligations(session, causes.keys())
    for start in starts:
        joining = start.data
        for obligation in obligations[joining.member_id]:
            if _belongs_to(obligation, joining) and obligation.revision < joining.revision:
                obligation.revision = joining.revision
                obligation.opened_in = joining.unit
    session.flush()
    recompute_members(session, causes)


def _belongs_to(obligation: Obligation, joining: JoinedSourceData) -> bool:
    return (
        obligation.kind != LEADERS
        and obligation.opened_on == joining.joined_on
        and obligation.previous_left_on == joining.previous_left_on
    )


def recompute_leader_education(session: Session, causes: Mapping[UUID, Event[object]]) -> None:
    """Update the obligations to offer these members the training for holders of elected office.

    An elected member has one obligation, however many offices they hold. The caller must hold the
    row locks on the members.
    """
    openings = []
    offices = elected_offices(session, causes.keys()) if LEADERS in PROGRAMME.obligations else {}
    for member_id, office in offices.items():
        obligation = _new_obligation(
            member_id, LEADERS, unit=office.unit, opened_on=office.since, due_on=office.due_on
        )
        # The id does not include the start date, because that date changes if an older elected
        # office is recorded afterwards.
        obligation.id = uuid5(ID_NAMESPACE, f"{member_id}/{LEADERS}")
        openings.append(_Opening(obligation, causes[member_id]))
    _insert_and_publish(session, openings)
    recompute_members(session, causes)


def update_leader_deadlines(session: Session) -> None:
    """Move the deadlines of leader education, if the programme has changed its months."""
    if LEADERS not in PROGRAMME.obligations:
        return
    query = select(Obligation.member_id, Obligation.due_on).where(Obligation.kind == LEADERS)
    stored_deadlines = dict(session.execute(query).all())
    outdated = [
        member_id
        for member_id, office in elected_offices(session, stored_deadlines.keys()).items()
        if office.due_on != stored_deadlines[member_id]
    ]
    if outdated:
        causes = dict.fromkeys(outdated, None)  # No event caused these changes.
        recompute_members(session, causes)


def open_introductions(
    session: Session, tree: Tree, request: OpeningRequest, limit: int = 500
) -> BatchResult:
    """Create obligations to offer the introductory course, for up to `limit` members without one.

    The deadline for the offer counts from today.

    In the result, `selected` is the number of members processed. `changed` is the number of members
    who got an open obligation. Call again until `selected` is less than `limit`.
    """
    has_deadline_in_programme = INTRODUCTION in MONTHS
    if not has_deadline_in_programme:
        raise invalid("kind", f"Add {INTRODUCTION} to the programme.")
    today = clock.today()
    tree.check_active_on(request.unit, today)
    check_not_future("joined_before", request.joined_before)
    query = _memberships_without_introduction(tree, request)
    starts = session.scalars(query.order_by(MembershipStart.member_id).limit(limit)).all()
    create_and_lock_members(session, {start.member_id for start in starts})
    introductions = [
        _new_obligation(
            start.member_id,
            INTRODUCTION,
            unit=start.unit,
            opened_on=start.joined_on,
            due_on=clock.add_months(today, MONTHS[INTRODUCTION]),
            previous_left_on=start.previous_left_on,
            revision=start.revision,
        )
        for start in starts
    ]
    openings = [_Opening(introduction, cause=None) for introduction in introductions]
    inserted_ids = _insert_and_publish(session, openings)
    opened = [
        introduction
        for introduction in introductions
        if introduction.id in inserted_ids and introduction.status == "open"
    ]
    return BatchResult(selected=len(starts), changed=len(opened))


def _memberships_without_introduction(
    tree: Tree, request: OpeningRequest
) -> Select[MembershipStart]:
    """Select the current memberships in the request's unit that are not yet owed the introduction.

    `void_condition` matches the rows that a later correction has replaced.
    """
    member_id = MembershipStart.member_id
    known_date_condition = MembershipStart.joined_on > LONG_AGO
    ended_condition = exists().where(
        MembershipEnd.member_id == member_id,
        MembershipEnd.left_on >= MembershipStart.joined_on,
        # If the member left and rejoined on one day, that departure ended the previous membership.
        MembershipEnd.left_on.is_distinct_from(MembershipStart.previous_left_on),
        ~void_condition(MembershipEnd),
    )
    erased_condition = exists().where(KnownMember.member_id == member_id, KnownMember.is_erased)
    # Undoing a merge keeps its row, but sets `into_id` to the member's own id. Ignore such rows.
    still_merged_condition = MergedMember.into_id.is_distinct_from(member_id)
    merged_condition = exists().where(MergedMember.member_id == member_id, still_merged_condition)
    has_obligation_condition = exists().where(
        Obligation.member_id == member_id,
        Obligation.kind == INTRODUCTION,
        # These two days identify the membership. In a first one, `previous_left_on` is NULL.
        Obligation.opened_on == MembershipStart.joined_on,
        Obligation.previous_left_on.is_not_distinct_from(MembershipStart.previous_left_on),
    )
    return select(MembershipStart).where(
        subtree_condition(_current_unit_of_membership(), tree, request.unit),
        known_date_condition,
        MembershipStart.joined_on < request.joined_before,
        ~void_condition(MembershipStart),
        ~ended_condition,
        ~erased_condition,
        ~merged_condition,
        ~has_obligation_condition,
    )


def _current_unit_of_membership() -> ColumnElement[str]:
    """SQL expression: the unit of the latest transfer, or else the unit that the member joined."""
    moves = select(Transfer.to_unit).where(
        Transfer.member_id == MembershipStart.member_id,
        Transfer.moved_on >= MembershipStart.joined_on,
        # On the day of a departure and a return, an earlier transfer was the old membership's.
        Transfer.moved_on.is_distinct_from(MembershipStart.previous_left_on)
        | (Transfer.event_id > MembershipStart.event_id),
        ~void_condition(Transfer),
    )
    last_move = moves.order_by(Transfer.moved_on.desc(), Transfer.event_id.desc()).limit(1)
    return func.coalesce(last_move.scalar_subquery(), MembershipStart.unit)


def _insert_and_publish(session: Session, openings: Sequence[_Opening]) -> set[UUID]:
    """Insert the obligations that do not exist yet, publish their events, and return their ids.

    Each obligation is recomputed first, because later events may have arrived before its cause. For
    example, if the member has already left, `obligation_cancelled` follows `obligation_opened`.
    """
    states = member_states(session, {opening.obligation.member_id for opening in openings})
    distinct: dict[UUID, _Opening] = {}
    for opening in openings:
        distinct.setdefault(opening.obligation.id, opening)

    events: list[tuple[ObligationEvent, Event[object] | None]] = []
    for obligation, cause in distinct.values():
        events.append((obligation.event(ObligationOpened), cause))
        event_cls = obligation.recompute(states[obligation.member_id])
        if event_cls is not None:
            obligation.version = next_version(session, obligation.version)
            events.append((obligation.event(event_cls), cause))

    rows = [opening.obligation for opening in distinct.values()]
    inserted_ids: set[UUID] = insert_ignore(session, Obligation, rows)
    new_events = [(event, cause) for event, cause in events if event.obligation_id in inserted_ids]
    outbox.append_all(session, new_events)
    return inserted_ids


def _obligations_of_new_membership(start: Event[JoinedSourceData]) -> Iterator[Obligation]:
    joining = start.data
    is_date_unknown = joining.joined_on == LONG_AGO
    if joining.has_code_name or is_date_unknown:
        return
    recorded_on = joining.imported_on or clock.day_of(datetime.fromisoformat(start.time))
    deadlines = deadlines_of_new_membership(
        joining.joined_on, imported=joining.is_imported, known_on=recorded_on
    )
    for kind, due_on in deadlines.items():
        yield _new_obligation(
            joining.member_id,
            kind,
            unit=joining.unit,
            opened_on=joining.joined_on,
            due_on=due_on,
            previous_left_on=joining.previous_left_on,
            revision=joining.revision,
        )


def _new_obligation(
    member_id: UUID,
    kind: str,
    *,
    unit: str,
    opened_on: date,
    due_on: date | None,
    previous_left_on: date | None = None,
    revision: int = 0,
) -> Obligation:
    return Obligation(
        # Derive the id from the membership, so that a redelivered event creates no duplicate.
        id=uuid5(ID_NAMESPACE, f"{member_id}/{kind}/{opened_on}/{previous_left_on}"),
        member_id=member_id,
        unit=unit,
        opened_in=unit,
        kind=kind,
        opened_on=opened_on,
        previous_left_on=previous_left_on,
        due_on=due_on,
        status="open",
        version=1,
        revision=revision,
    )
