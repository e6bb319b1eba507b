"""Updates a member's blind indexes when their details change, unless that makes them a duplicate.

For example, an officer cannot give Bo the personal number that Eva in the same branch already has.
"""

from uuid import UUID

from sqlalchemy import update
from sqlalchemy.orm import Session

from infra.database.changes import UNWATCHED
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security import context
from services.membership.member_details.identities import (
    IDENTIFYING_INDEXES,
    Indexes,
    identifying_indexes,
    identity_indexes_of,
    lock_identities,
)
from services.membership.member_details.matches import Duplicate, Matches
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault


def update_identity_indexes(
    session: Session,
    vault: Vault,
    member_id: UUID,
    personal: PersonalData,
    visible_unit: str | None,
    may_match_id: UUID | None = None,
) -> None:
    """Recompute a member's blind indexes after their personal data has changed.

    If a unit's officer has entered a new identifying detail, `member.identified_by` becomes that
    unit. Head office leaves it unchanged, because the record may still have an officer's details.

    Raises Duplicate if a new value belongs to another member (see `blocks_registration`). A merge
    and its undoing pass the other record as `may_match_id`, because the two may share values.
    """
    lock_identities(session)
    member = get_row(session, Member, member_id)
    session.flush()
    session.refresh(member, IDENTIFYING_INDEXES)
    indexes = identity_indexes_of(vault, personal)
    has_new_name_or_phone = indexes["name_phone_index"] != member.name_phone_index
    if has_new_name_or_phone and _is_unverified_change(member):
        # A member could enter Eva's name and phone number, which nobody verifies. If they were
        # indexed, the real Eva's registration would be refused as a duplicate.
        indexes["name_phone_index"] = None
    new_values = {
        column: indexes[column]
        for column, stored in identifying_indexes(member).items()
        if indexes[column] is not None and indexes[column] != stored
    }
    if new_values:
        _check_not_taken(session, member, indexes, new_values, visible_unit, may_match_id)
        if visible_unit:  # The caller is a unit's officer, and not head office or a job.
            member.identified_by = visible_unit
    change = (
        update(Member).filter_by(id=member_id).values(**indexes, details_changed_at=clock.now())
    )
    session.execute(change, execution_options=UNWATCHED)


def _check_not_taken(
    session: Session,
    member: Member,
    indexes: Indexes,
    new_values: Indexes,
    visible_unit: str | None,
    may_match_id: UUID | None,
) -> None:
    """Raise Duplicate if another member has one of `new_values`, the `indexes` that have changed.

    The unchanged indexes are needed to tell relatives apart. If Eva's new name and phone number are
    also her mother's, their different personal numbers show that they are two people.
    """
    matches = Matches(session, [new_values])
    # Neither head office nor a job has a `visible_unit`, but head office's token has a unit.
    is_job = not visible_unit and not context.current().unit
    if is_job and not matches:
        # Only a job may skip loading the tree. In a request, the faster response would tell the
        # caller that the person is not a member of any other unit either.
        return
    blocking = matches.blocking(load_tree(session), member.unit, indexes, visible_unit)
    others = [
        (column, other)
        for column, other in blocking
        if column in new_values and other.id not in (member.id, may_match_id)
    ]
    if others:
        raise Duplicate(others)


def _is_unverified_change(member: Member) -> bool:
    """Return whether the member is changing their own details, or is unconfirmed."""
    signed_in = context.current().person
    is_own_change = signed_in is not None and signed_in.member_id == member.id
    return is_own_change or member.confirmed_at is None
