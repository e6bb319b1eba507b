"""Receives a member's answer to a consultation, after checking that the member was asked.

Who is asked is decided at the opening: the member must then have been confirmed, and in one of the
asked units. Nobody can therefore add voters to a consultation that is already open.
"""

from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import (
    Conflict,
    Forbidden,
    NotFound,
    recheck_after_pending_events,
    unknown_member,
)
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from services.campaign.consultations.kinds import ballot_counter
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.schemas import ConsultationAnswerRequest
from services.campaign.imposed_addresses import has_imposed_address
from services.campaign.known_members import CurrentMember, find_current_member, unit_recorded_at
from services.campaign.member_merges import lock_merges

FORMER_MEMBER = "The owner of this link is no longer a member."


def answer_consultation(
    session: Session,
    tree: Tree,
    cipher: Cipher,
    consultation_id: UUID,
    answer: ConsultationAnswerRequest,
    member_id: UUID,
) -> None:
    """Add a member's answer to the consultation's sums.

    A second answer raises Conflict even if it equals the first. Otherwise somebody could find out
    how the member voted by trying each option.
    """
    lock_merges(session)
    # The shared lock delays the close until this answer is committed.
    consultation = session.get(
        Consultation, consultation_id, with_for_update={"read": True}, populate_existing=True
    )
    if consultation is None:
        raise NotFound("There is no such consultation.")
    member = resolve_respondent(session, member_id)
    _check_respondent(session, tree, consultation, member_id, member)
    # This also records that the member has answered, and refuses a second answer.
    ballot_counter(session, cipher, consultation).add_answer(member.id, answer)
    session.flush()


def _check_respondent(
    session: Session, tree: Tree, consultation: Consultation, member_id: UUID, member: CurrentMember
) -> None:
    """Raise unless the member may answer now. `member_id` is the id in the caller's token."""
    if consultation.status != "open":
        raise Conflict(
            "consultation_not_open",
            f"The consultation is {consultation.status}, and accepts no answers.",
        )
    if not consultation.admits(member.confirmed_at):
        raise recheck_after_pending_events(
            Forbidden(
                "The consultation asks only those who were confirmed when it opened.",
                code="not_asked",
            )
        )
    if not consultation.asks(tree, unit_recorded_at(session, member.id, consultation.opening)):
        raise recheck_after_pending_events(
            Forbidden(
                "The consultation does not ask the unit you had when it opened.", code="not_asked"
            )
        )
    # Whoever changes a member's e-mail address could use it to answer in the member's name.
    # Check both ids, because a token that was issued before a merge still names the duplicate.
    if has_imposed_address(session, {member_id, member.id}, consultation.opening):
        raise Forbidden(
            "Somebody else changed your e-mail address, or how you sign in, after the consultation "
            "opened. You cannot answer this one, but you can answer the next.",
            code="email_changed_after_opening",
        )


def resolve_respondent(session: Session, member_id: UUID) -> CurrentMember:
    """Return the current member that the id leads to, following any merge of duplicate records.

    Raises Forbidden if they have left or were erased, and Invalid if the id is unknown.
    """
    member = find_current_member(session, member_id)
    if member is None:
        raise recheck_after_pending_events(Forbidden(FORMER_MEMBER, code="membership_ended"))
    # An id that no event has mentioned is returned as it is, without a unit.
    is_unknown = member.id == member_id and member.unit is None
    if is_unknown:
        raise unknown_member("member_id")
    return member
