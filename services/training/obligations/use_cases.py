"""Creates the party's obligations to offer members training, and keeps their status up to date."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date, datetime
from types import MappingProxyType
from typing import NamedTuple
from uuid import UUID, uuid5

from sqlalchemy import Select, exists, func, select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import insert_ignore
from infra.database.bulk import flush_all
from infra.database.queries import among_condition, subtree_condition
from infra.domain.date_checks import check_not_future
from infra.events import outbox
from infra.events.event import DomainEvent, Event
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
    lock_members,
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
from services.training.obligations.events import ObligationOpened
from services.training.obligations.models import LOCK_ORDER, MemberStates, Obligation, member_states
from services.training.obligations.schemas import JoinedSourceData, OpeningRequest


class BatchResult(NamedTuple):
    """How many training obligations one batch processed, and how many of them it changed."""

    selected: int
    changed: int


Causes = Mapping[UUID, Event[object] | None]
"""Maps each changed member's id to the event that caused the change, or to None."""


def recompute_members(session: Session, causes: Causes) -> None:
    """Recompute the obligations to offer these members training, and publish what changed."""
    # Lock before reading the members' state, so that changes committed during the wait are seen.
    owed = lock_obligations(session, causes)
    obligations = [obligation for group in owed.values() for obligation in group]
    recompute_obligations(session, obligations, member_states(session, owed), causes)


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
    day_columns = ("opened_on", "due_on", "offered_on", "completed_on")
    flush_all(session, Obligation, changed, "unit", "counted_in", *day_columns, "status", "version")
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
    pseudonymised member stores no membership, and an unknown joining date creates no obligations.
    """
    lock_members(session, {start.data.member_id for start in starts})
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
    _insert(
        session,
        [
            (obligation, start)
            for start in starts
            for obligation in _obligations_of_new_membership(start)
        ],
    )
    if corrected := [start for start in starts if start.data.revision]:
        _renew_obligations(session, corrected)


def _renew_obligations(session: Session, starts: Sequence[Event[JoinedSourceData]]) -> None:
    """Apply corrected `member_joined` events to the obligations to offer those members training.

    Each correction has a higher `revision` number. An obligation gets that number if it has the
    same membership dates as the event. Obligations left with a lower number are cancelled.
    """
    causes = {start.data.member_id: start for start in starts}
    obligations = lock_obligations(session, causes)
    for start in starts:
        data = start.data
        for obligation in obligations[data.member_id]:
            same_membership = (obligation.opened_on, obligation.previous_left_on) == (
                data.joined_on,
                data.previous_left_on,
            )
            if (
                same_membership
                and obligation.kind != LEADERS
                and obligation.revision < data.revision
            ):
                obligation.revision = data.revision
                obligation.opened_in = data.unit
    session.flush()
    recompute_members(session, causes)


def recompute_leader_education(session: Session, causes: Mapping[UUID, Event[object]]) -> None:
    """Update the obligations to offer these members the training for holders of elected office.

    An elected member has one obligation, however many offices they hold. The caller must hold the
    row locks on the members.
    """
    obligations = []
    offices = elected_offices(session, causes) if LEADERS in PROGRAMME.obligations else {}
    for member_id, office in offices.items():
        obligation = _new_obligation(
            member_id, office.unit, LEADERS, office.since, due_on=office.due_on
        )
        # The id does not include the start date, because that date changes if an older elected
        # office is recorded afterwards.
        obligation.id = uuid5(ID_NAMESPACE, f"{member_id}/{LEADERS}")
        obligations.append((obligation, causes[member_id]))
    _insert(session, obligations)
    recompute_members(session, causes)


def update_leader_deadlines(session: Session) -> None:
    """Move the deadlines of leader education, if the programme has changed its months."""
    if LEADERS not in PROGRAMME.obligations:
        return
    query = select(Obligation.member_id, Obligation.due_on).where(Obligation.kind == LEADERS)
    stored_deadlines = dict(session.execute(query).all())
    outdated = [
        member_id
        for member_id, office in elected_offices(session, stored_deadlines).items()
        if office.due_on != stored_deadlines[member_id]
    ]
    if outdated:
        recompute_members(session, dict.fromkeys(outdated))


def open_introductions(
    session: Session, tree: Tree, request: OpeningRequest, limit: int = 500
) -> BatchResult:
    """Create obligations to offer the introductory course, for up to `limit` members without one.

    The deadline for the offer counts from today.

    In the result, `selected` is the number of members processed. `changed` is the number of members
    who got an open obligation. Call again until `selected` is less than `limit`.
    """
    if INTRODUCTION not in MONTHS:
        raise invalid("kind", f"Add {INTRODUCTION} to the programme.")
    today = clock.today()
    tree.check_active_on(request.unit, today)
    check_not_future("joined_before", request.joined_before)
    query = _memberships_without_introduction(tree, request)
    starts = session.scalars(query.order_by(MembershipStart.member_id).limit(limit)).all()
    lock_members(session, {start.member_id for start in starts})
    introductions = [
        _new_obligation(
            start.member_id,
            start.unit,
            INTRODUCTION,
            start.joined_on,
            start.previous_left_on,
            clock.add_months(today, MONTHS[INTRODUCTION]),
            start.revision,
        )
        for start in starts
    ]
    new = _insert(session, [(introduction, None) for introduction in introductions])
    opened = [
        introduction
        for introduction in introductions
        if introduction.id in new and introduction.status == "open"
    ]
    return BatchResult(len(starts), len(opened))


def _memberships_without_introduction(
    tree: Tree, request: OpeningRequest
) -> Select[MembershipStart]:
    """Select the matching current members not yet owed an offer of the introductory course."""
    moves = select(Transfer.to_unit).where(
        Transfer.member_id == MembershipStart.member_id,
        Transfer.moved_on >= MembershipStart.joined_on,
        ~void_condition(Transfer),
    )
    last_move = moves.order_by(Transfer.moved_on.desc(), Transfer.event_id.desc()).limit(1)
    return select(MembershipStart).where(
        subtree_condition(
            func.coalesce(last_move.scalar_subquery(), MembershipStart.unit), tree, request.unit
        ),
        MembershipStart.joined_on > LONG_AGO,
        MembershipStart.joined_on < request.joined_before,
        ~void_condition(MembershipStart),
        ~exists().where(
            MembershipEnd.member_id == MembershipStart.member_id,
            MembershipEnd.left_on >= MembershipStart.joined_on,
            MembershipEnd.left_on.is_distinct_from(MembershipStart.previous_left_on),
            ~void_condition(MembershipEnd),
        ),
        ~exists().where(KnownMember.member_id == MembershipStart.member_id, KnownMember.is_erased),
        ~exists().where(
            MergedMember.member_id == MembershipStart.member_id,
            MergedMember.into_id.is_distinct_from(MembershipStart.member_id),
        ),
        ~exists().where(
            Obligation.member_id == MembershipStart.member_id,
            Obligation.kind == INTRODUCTION,
            Obligation.opened_on == MembershipStart.joined_on,
            Obligation.previous_left_on.is_not_distinct_from(MembershipStart.previous_left_on),
        ),
    )


def _insert(
    session: Session, obligations: Sequence[tuple[Obligation, Event[object] | None]]
) -> set[UUID]:
    """Insert the obligations that do not exist yet, and return the inserted ids.

    `obligations` holds (obligation, causing event or None) pairs. Each obligation's status is
    recomputed before the insert.
    """
    states = member_states(session, {obligation.member_id for obligation, _ in obligations})
    rows: list[Obligation] = []
    events: dict[UUID, list[tuple[DomainEvent, Event[object] | None]]] = {}
    for obligation, cause in obligations:
        if obligation.id in events:
            continue
        events[obligation.id] = [(obligation.event(ObligationOpened), cause)]
        event_cls = obligation.recompute(states[obligation.member_id])
        if event_cls is not None:
            obligation.version = next_version(session, obligation.version)
            events[obligation.id].append((obligation.event(event_cls), cause))
        rows.append(obligation)
    new: set[UUID] = insert_ignore(session, Obligation, rows)
    outbox.append_all(session, [event for key in events if key in new for event in events[key]])
    return new


def _obligations_of_new_membership(start: Event[JoinedSourceData]) -> Iterator[Obligation]:
    if start.data.has_code_name or start.data.joined_on == LONG_AGO:
        return
    member_id = start.data.member_id
    unit = start.data.unit
    joined_on = start.data.joined_on
    deadlines = deadlines_of_new_membership(
        joined_on,
        imported=bool(
            start.data.source == "import" or start.data.imported or start.data.imported_on
        ),
        known_on=start.data.imported_on or clock.day_of(datetime.fromisoformat(start.time)),
    )
    previous_left_on = start.data.previous_left_on
    revision = start.data.revision
    for kind, due_on in deadlines.items():
        yield _new_obligation(member_id, unit, kind, joined_on, previous_left_on, due_on, revision)


def _new_obligation(
    member_id: UUID,
    unit: str,
    kind: str,
    opened_on: date,
    previous_left_on: date | None = None,
    due_on: date | None = None,
    revision: int = 0,
) -> Obligation:
    return Obligation(
        # Derive the id from the membership, so that a redelivered event creates no duplicate.
        # Include `previous_left_on`, because a member can leave and rejoin on the day they joined.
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
