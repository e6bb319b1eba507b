"""Joins a form's prospect to whoever is the same person, once the form's mailbox is proven.

Anybody can type Eva's details into the interest form, so the form gets a prospect of its own. It is
*proven* when Eva follows a link that was mailed to her, or if her browser sent a proof with it. The
prospect then joins the record with the same e-mail address and first name:

- a current member within the prospect's unit, also one who is registered later; or else
- the unit's prospect whom an officer or a petition has registered.

That record gets the calls and sign-ups, and keeps its own details. Withdrawing the form afterwards
removes only the form's sign-up, wish and telephone number.
"""

from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.domain.organisation.units import load_tree
from services.membership.joining.prospects.asks import move_asks
from services.membership.joining.prospects.linking import link_prospects
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    VOUCHED_CONDITION,
    InterestSubmission,
    Prospect,
    has_form_condition,
)
from services.membership.joining.prospects.queries import without_members
from services.membership.joining.prospects.submissions import (
    erase_sender,
    submissions_of,
    summarise_submissions,
)
from services.membership.joining.prospects.use_cases import decrypt_personal, set_personal
from services.membership.member_details.matches import is_trusted_in
from services.membership.member_details.member import Member
from services.membership.member_details.name_words import fold_name
from services.membership.member_details.same_person import is_same_sender, same_sender_condition
from services.membership.member_details.vault import Vault


def join_same_person(session: Session, vault: Vault, prospect: Prospect) -> None:
    """Call this when a form is proven. Take PROSPECT_REGISTRATIONS, and then lock the prospect."""
    if _link_to_member(session, vault, prospect):
        return
    is_known_only_from_forms = prospect.from_public_form and not prospect.confirmed
    if is_known_only_from_forms and (known := _lock_vouched_prospect(session, vault, prospect)):
        _merge_prospect(session, vault, prospect, known)


def link_proven_prospects(session: Session, vault: Vault, members: Collection[Member]) -> None:
    """Give these members, who have just joined or rejoined, the prospects of their proven forms."""
    query = select(Prospect).where(
        Prospect.email_index.in_({member.email_index for member in members} - {None}),
        Prospect.status.in_(OPEN_STATUSES),
        has_form_condition(InterestSubmission.is_proven),
    )
    for prospect in session.scalars(query.order_by(Prospect.id).with_for_update()).all():
        _link_to_member(session, vault, prospect)


def _link_to_member(session: Session, vault: Vault, prospect: Prospect) -> bool:
    """Link the prospect to the member who is the same person. Returns False if there is none.

    A member elsewhere does not count, because the unit would learn of that membership.
    """
    tree = load_tree(session)
    query = select(Member).where(
        same_sender_condition(Member, prospect),
        Member.current_condition(),
        subtree_condition(Member.unit, tree, prospect.unit),
    )
    details = decrypt_personal(vault, prospect)
    for member in session.scalars(query.order_by(Member.id)).all():
        if (
            is_trusted_in(tree, member.identified_by, prospect.unit)
            and is_same_sender(details, vault.decrypt(member.personal))
            and without_members(session, [prospect.id])
        ):
            link_prospects(session, [prospect], member)
            return True
    return False


def _lock_vouched_prospect(session: Session, vault: Vault, prospect: Prospect) -> Prospect | None:
    query = select(Prospect).where(
        same_sender_condition(Prospect, prospect),
        Prospect.unit == prospect.unit,
        Prospect.status.in_(OPEN_STATUSES),
        VOUCHED_CONDITION,
    )
    details = decrypt_personal(vault, prospect)
    for known in session.scalars(query.order_by(Prospect.id).with_for_update()).all():
        is_same = is_same_sender(details, decrypt_personal(vault, known))
        if is_same and without_members(session, [known.id]):
            return known
    return None


def _merge_prospect(session: Session, vault: Vault, prospect: Prospect, known: Prospect) -> None:
    """Move the prospect's forms and calls to `known`, and erase the prospect."""
    sent = decrypt_personal(vault, prospect)
    kept = decrypt_personal(vault, known)
    has_same_name = fold_name(sent.get("name") or "") == fold_name(kept.get("name") or "")
    forms = submissions_of(session, [prospect.id])
    with_phone = next((form for form in forms if form.added_phone), forms[0])
    for form in forms:
        form.prospect_id = known.id
        form.merged_from = prospect.id
        form.has_same_name &= has_same_name
        form.added_phone = False
    if sent.get("phone") and not kept.get("phone"):
        set_personal(vault, known, kept | {"phone": sent["phone"]})
        with_phone.added_phone = True
    known.confirmed = True  # Withdrawing the forms must keep the prospect.
    known.interests = list(dict.fromkeys([*known.interests, *prospect.interests]))
    move_asks(session, prospect, known)
    summarise_submissions(known, submissions_of(session, [known.id]))
    erase_sender(session, prospect, into_id=known.id)
