"""The prospects who get invitations and mailings, and how they withdraw their consent.

Anybody can enter an e-mail address in the public form, for many units and in variants such as
`ab+1@example.org`. So the mailbox's owner must confirm the request, a mailbox gets one copy of a
message, and one withdrawal covers every unit.
"""

from sqlalchemy import ColumnElement, exists, func, or_, select, update
from sqlalchemy.orm import Session

from infra.contracts.recipients import AudienceRequest
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    InterestSubmission,
    Prospect,
    has_form_condition,
)
from services.membership.joining.prospects.queries import to_contact_condition
from services.membership.joining.prospects.retention import delete_prospect
from services.membership.joining.prospects.use_cases import blind_index_of_mailbox
from services.membership.member_details.attempts import FormAttempt
from services.membership.member_details.member import Member
from services.membership.member_details.same_person import same_first_name_condition
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import word_condition

_CONFIRMED_CONDITION = ~Prospect.has_unverified_email | has_form_condition(
    InterestSubmission.confirmed_at.is_not(None)
)


def mail_list_condition(
    session: Session, tree: Tree, request: AudienceRequest
) -> ColumnElement[bool]:
    """SQL condition: the prospect should get the mailing. Only one prospect per mailbox does."""
    units = {code for unit in request.units for code in tree.subtree(unit)}
    order = (
        Prospect.has_unverified_email,
        Prospect.registered_on,
        Prospect.consent_at,
        Prospect.id,
    )
    rank = func.row_number().over(partition_by=Prospect.mailbox_index, order_by=order)
    listed = select(Prospect.id, rank.label("rank")).where(
        Prospect.unit.in_(units),
        Prospect.status.in_(OPEN_STATUSES),
        Prospect.mailbox_index.is_not(None),
        _CONFIRMED_CONDITION,
        to_contact_condition(),
        word_condition(session, Prospect.interests, "interest", request.interest),
        # Skip a prospect who was given a member's id, because the mail would go to that member.
        ~exists().where(Member.id == Prospect.id),
    )
    if request.member_ids is not None:
        mailboxes = select(Prospect.mailbox_index).where(Prospect.id.in_(request.member_ids))
        listed = listed.where(Prospect.mailbox_index.in_(mailboxes.correlate(None)))
    ranked = listed.subquery()
    return Prospect.id.in_(select(ranked.c.id).where(ranked.c.rank == 1))


def withdraw_consent(session: Session, prospect: Prospect) -> None:
    """Erase the person's prospects in every unit, and block resubscribing for a period.

    Their unverified prospects with a variant of the address (see `mailbox_of`) are erased too.
    Relatives with the same address are kept, but leave the list, so that the mailbox gets no more.
    """
    session.add(
        FormAttempt(
            blind_index=prospect.mailbox_index,
            expires_at=clock.now() + RETENTION.withdrawn_consents,
        )
    )
    same_person_condition = same_first_name_condition(Prospect, prospect.first_name_index)
    query = select(Prospect, same_person_condition).where(
        Prospect.mailbox_index == prospect.mailbox_index,
        or_(Prospect.email_index == prospect.email_index, ~_CONFIRMED_CONDITION),
    )
    sharing = session.execute(query.order_by(Prospect.id).with_for_update(of=Prospect)).all()
    for other, is_same_person in sharing:
        if is_same_person:
            delete_prospect(session, other.id)
        else:
            _take_off_list(session, other)


def _take_off_list(session: Session, prospect: Prospect) -> None:
    prospect.has_unverified_email = True
    forms = update(InterestSubmission).filter_by(prospect_id=prospect.id)
    session.execute(
        forms.values(wants_mail=False, confirmed_at=None, confirmed_notice_version=None)
    )


def has_withdrawn_consent(session: Session, vault: Vault, email: str | None) -> bool:
    same_mailbox_condition = FormAttempt.blind_index == blind_index_of_mailbox(vault, email)
    query = select(exists().where(same_mailbox_condition, FormAttempt.expires_at > clock.now()))
    return bool(session.scalar(query))
