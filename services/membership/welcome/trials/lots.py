"""Draws new members, and finds the way that each of them drew."""

import secrets
from collections.abc import Collection, Mapping, Sequence
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import ColumnElement, Select, func, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.validation.schema import from_attributes
from services.membership.member_details.member import Member
from services.membership.welcome.trials.models import Lot, Trial
from services.membership.welcome.trials.schemas import JoiningRate, OwnTrial, Way

WELCOME_PERIOD = timedelta(days=30)
"""A join that is registered later than this gets no welcome mail, so it is not drawn."""

MIN_RATE_DAYS, MAX_RATE_DAYS = 14, 90


def draw_lots(session: Session, members: Sequence[Member]) -> None:
    """Draw records that this transaction has just created. It must hold `lock_identities`.

    A record is created once, so no replay, correction or rejoin draws again. Each lot is a new toss
    of the system's coin: blocks or a hash of the id would let somebody predict it.
    """
    today = clock.today()
    joiners = [
        each
        for each in members
        if each.status == "member" and each.joined_on >= today - WELCOME_PERIOD
        if each.imported_on is None and each.source != "import"
    ]
    trial = session.scalar(select(Trial).filter_by(status="drawing")) if joiners else None
    if trial is None:
        return
    last_day = today + timedelta(days=trial.days)
    for member in joiners[: trial.size - trial.drawn]:
        trial.drawn += 1
        lot = Lot(id=uuid4(), trial_id=trial.id, member_id=member.id, number=trial.drawn)
        lot.way, lot.drawn_on, lot.last_day = secrets.randbelow(2), today, last_day
        session.add(lot)
    if trial.drawn == trial.size:
        trial.status, trial.ends_on = "waiting", last_day + timedelta(days=1)
    session.flush()


def measure_joining_rate(session: Session) -> JoiningRate:
    """A new installation is measured from its first join."""
    today = clock.today()
    is_joiner = (
        Member.imported_on.is_(None),
        Member.source != "import",
        Member.previous_left_on.is_(None),
    )
    first = session.scalar(select(func.min(Member.joined_on)).where(*is_joiner)) or today
    days = max(MIN_RATE_DAYS, min((today - first).days + 1, MAX_RATE_DAYS))
    query = select(func.count()).where(*is_joiner, Member.joined_on > today - timedelta(days=days))
    return JoiningRate(joiners=session.execute(query).scalar_one(), days=days)


def select_lots(*columns: Any) -> Select[*tuple[Any, ...]]:
    """Select from lots, earliest first, each joined with the `Member` who remains after merges."""
    chain = select(Lot.id, Lot.member_id).cte("chain", recursive=True)
    step = select(chain.c.id, Member.merged_into).join_from(
        chain, Member, Member.id == chain.c.member_id
    )
    chain = chain.union_all(step.where(Member.merged_into.is_not(None)))
    remains: ColumnElement[bool] = (Member.id == chain.c.member_id) & Member.merged_into.is_(None)
    query = select(*columns).select_from(chain).join(Member, remains)
    query = query.join(Lot, Lot.id == chain.c.id).join(Trial, Trial.id == Lot.trial_id)
    return query.order_by(Trial.started_at, Lot.number)


def ways_of(session: Session, member_ids: Collection[UUID]) -> dict[UUID, Way]:
    """Return the way of each member whose days are running. After a merge, the first lot holds."""
    query = select_lots(Member.id, Lot, Trial).where(Member.id.in_(member_ids))
    rows = session.execute(query.where(Lot.last_day >= clock.today())).all()
    opted_out = {member_id for member_id, lot, _ in rows if lot.opted_out}
    return {
        member_id: Way(**trial.ways[lot.way])
        for member_id, lot, trial in reversed(rows)
        if member_id not in opted_out
    }


def list_own_trials(session: Session, member_id: UUID) -> list[OwnTrial]:
    """Return the lot that counts in each trial. Only a merge can give a member a second trial."""
    trials: dict[UUID, OwnTrial] = {}
    for lot, trial in session.execute(select_lots(Lot, Trial).where(Member.id == member_id)):
        way = trial.ways[lot.way]["name"]
        own = from_attributes(OwnTrial, lot, name=trial.name, way=way, outcome=trial.outcome)
        if trial.id not in trials or own.opted_out > trials[trial.id].opted_out:
            trials[trial.id] = own
    return list(trials.values())


def opt_out(session: Session, member_id: UUID) -> None:
    """Give the member the ordinary welcome, and leave their outcome out. This is final."""
    ids = session.scalars(select_lots(Lot.id).where(Member.id == member_id)).all()
    session.execute(update(Lot).where(Lot.id.in_(ids)).values(opted_out=True, has_outcome=False))


def export_trials(session: Session, _: object, member_id: UUID) -> list[Mapping[str, object]]:
    return [vars(each) for each in list_own_trials(session, member_id)]
