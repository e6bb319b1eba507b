"""Updates a member's mentorships when they leave, move, are merged or erased, and exports them.

A departure, a move or a merge can end a mentorship, and stores its day in `departure_or_merge_on`.
If it is voided, `resume_mentorships` finds the mentorship by that day. For example, Anna is
recorded as having left on 3 May, which ends her mentorship of Bo. Voiding that departure reopens
it, but not a mentorship that an officer happened to end on 3 May.
"""

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import delete, func, or_, select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.tree import Tree
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.vault import Vault
from services.membership.welcome.mentorships import (
    Mentorship,
    correct_mentorship_end,
    end_mentorships,
    has_other_mentor,
    involved_condition,
    mentor_role_condition,
)


def lock_open_mentorships(session: Session, member_id: UUID) -> Sequence[Mentorship]:
    """Lock and return the open mentorships in which the member is mentor or mentee."""
    query = select(Mentorship).where(involved_condition(member_id), Mentorship.ended_on.is_(None))
    return session.scalars(query.order_by(Mentorship.id).with_for_update()).all()


def end_mentorships_left_behind(
    session: Session, tree: Tree, mentorships: Sequence[Mentorship], on: date
) -> None:
    """End those of the locked, open mentorships whose unit the mentor or the mentee has left."""
    ending = [row for row in mentorships if _is_left_behind(session, tree, row)]
    end_mentorships(session, ending, on)
    for mentorship in ending:
        mentorship.departure_or_merge_on = on


def end_mentorships_after_unit_move(
    session: Session, left_units: Collection[str], on: date
) -> None:
    """End the mentorships in `left_units` of the members who have moved out with their unit."""
    query = select(Mentorship).where(Mentorship.unit.in_(left_units), Mentorship.ended_on.is_(None))
    if mentorships := session.scalars(query.order_by(Mentorship.id).with_for_update()).all():
        end_mentorships_left_behind(session, load_tree(session), mentorships, on)


def _is_left_behind(session: Session, tree: Tree, mentorship: Mentorship) -> bool:
    """Return whether one of the two is outside the unit. A district's mentor may live elsewhere."""

    def is_inside(member_id: UUID) -> bool:
        home = session.scalars(select(Member.unit).filter_by(id=member_id)).one()
        return tree.within(home, mentorship.unit)

    if not is_inside(mentorship.mentee_id):
        return True
    role_condition = mentor_role_condition(tree, mentorship.mentor_id, mentorship.unit)
    return not (is_inside(mentorship.mentor_id) or session.scalar(select(role_condition)))


def resume_mentorships(
    session: Session, tree: Tree, member_id: UUID, left_on: date
) -> dict[UUID, str]:
    """Reopen the mentorships that ended because the member left, moved or was merged on `left_on`.

    Returns the reason for each mentorship that cannot be reopened.
    """
    refusals = {}
    query = select(Mentorship).where(
        involved_condition(member_id),
        Mentorship.departure_or_merge_on == left_on,
        Mentorship.mentor_id != Mentorship.mentee_id,  # The two may have been merged.
    )
    for mentorship in session.scalars(query.order_by(Mentorship.id).with_for_update()).all():
        pair_condition = Member.id.in_((mentorship.mentor_id, mentorship.mentee_id))
        former = session.scalar(select(Member).where(pair_condition, Member.status != "member"))
        if former:
            refusals[mentorship.id] = "The other member has left."
            _end_when_first_gone(session, tree, mentorship, former.left_on)
        elif not tree.check_known(mentorship.unit).open:
            refusals[mentorship.id] = "The mentorship's unit has closed."
        elif _is_left_behind(session, tree, mentorship):
            refusals[mentorship.id] = "The mentor or the mentee has moved to another unit."
            _end_when_first_gone(session, tree, mentorship)
        elif has_other_mentor(session, mentorship):
            refusals[mentorship.id] = "The mentee has another mentor."
        else:
            mentorship.departure_or_merge_on = None
            correct_mentorship_end(session, mentorship, ended_on=None)
    return refusals


def _end_when_first_gone(
    session: Session, tree: Tree, mentorship: Mentorship, left_on: date | None = None
) -> None:
    """Let the mentorship end when the other member left or moved, so that its undo reopens it."""
    days = [left_on] if left_on else []
    if _is_left_behind(session, tree, mentorship):
        units = tree.subtree(mentorship.unit)
        latest_move_out = select(func.max(Transfer.on)).where(
            Transfer.member_id.in_((mentorship.mentor_id, mentorship.mentee_id)),
            Transfer.from_unit.in_(units),
            Transfer.to_unit.not_in(units),
        )
        if moved_on := session.scalar(latest_move_out):
            days.append(moved_on)
    if not days or has_other_mentor(session, mentorship):
        return
    mentorship.departure_or_merge_on = min(days)
    ended_on = max(min(days), mentorship.started_on)
    if ended_on != mentorship.ended_on:
        correct_mentorship_end(session, mentorship, ended_on)


def reassign_mentorships(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Move all mentorships from the member `from_id` to the member `into_id`.

    An open mentorship between these two members is ended. If both members still have a mentor, the
    mentorship of `from_id` is also ended.
    """
    query = select(Mentorship).where(or_(involved_condition(from_id), involved_condition(into_id)))
    mentorships = session.scalars(query.order_by(Mentorship.id).with_for_update()).all()
    open_mentorships = [mentorship for mentorship in mentorships if mentorship.ended_on is None]
    survivor_has_mentor = any(
        mentorship.mentee_id == into_id and mentorship.mentor_id != from_id
        for mentorship in open_mentorships
    )
    ending = []
    for mentorship in open_mentorships:
        would_mentor_self = {mentorship.mentor_id, mentorship.mentee_id} == {from_id, into_id}
        would_be_second_mentor = survivor_has_mentor and mentorship.mentee_id == from_id
        if would_mentor_self or would_be_second_mentor:
            ending.append(mentorship)
            mentorship.departure_or_merge_on = clock.today()
    end_mentorships(session, ending, clock.today())
    # Store the ends first, because the database allows a mentee only one open mentorship.
    session.flush()
    for mentorship in mentorships:
        if mentorship.mentor_id == from_id:
            mentorship.mentor_id = into_id
        if mentorship.mentee_id == from_id:
            mentorship.mentee_id = into_id


def export_mentorships(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """The member's mentorships, without the id of the other member."""
    query = select(Mentorship).where(involved_condition(member_id))
    return [
        {
            "id": mentorship.id,
            "as": "mentor" if mentorship.mentor_id == member_id else "mentee",
            "unit": mentorship.unit,
            "started_on": mentorship.started_on,
            "ended_on": mentorship.ended_on,
        }
        for mentorship in session.scalars(query.order_by(Mentorship.started_on, Mentorship.id))
    ]


def erase_mentorships(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(Mentorship).where(involved_condition(*member_ids)))
