"""Turns a signing form, whose mailed code or proof was accepted, into a signature.

A form and a signature are both `Signature` rows, but only a signature has `signed_on`.

A signer is a first name together with a mailbox, so Eva and Bo can both sign from
family@example.org. If Eva signs again, her new form only updates her signature, and is deleted.
She gets the same responses as the first time, so that nobody can find out who has signed.

`token` is a random value by which a browser finds its own form or signature again.
"""

from uuid import UUID

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.domain.mailed_codes import wrong_code
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from services.membership.joining.personal_links import register_confirmed_prospect
from services.membership.joining.petitions.models import (
    SIGNED_CONDITION,
    Petition,
    Signature,
    SignaturesCounted,
    SignerData,
    same_signer_condition,
)
from services.membership.joining.petitions.signing.mails import mail_code_or_receipt
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.vault import Vault

MAX_SIGNERS_PER_MAILBOX = 4
"""How many people with different first names, such as a family, can sign from one mailbox."""


def confirm_form(
    session: Session, tree: Tree, vault: Vault, form_id: UUID, token: str
) -> Signature:
    """Confirm a form for the browser that holds `token`, and return the signature.

    If this person has signed from this mailbox, only the details are updated. Raises Conflict if
    MAX_SIGNERS_PER_MAILBOX other people have signed from the mailbox.
    """
    petition, form = _lock_petition_of_form(session, form_id, token)
    if form.signed_on:
        return form
    petition.check_open(tree)
    details = vault.decrypt_as(SignerData, form.personal)
    via = details.pop("via")  # Whose personal link the signer followed. A signature omits this.
    signer_condition = same_signer_condition(form.mailbox_index, form.first_name_index)
    signature = session.scalar(select(Signature).where(signer_condition, SIGNED_CONDITION))
    if signature is None:
        _turn_into_signature(session, petition, form)
        signature = form
    # Replace the token of the browser that sent the form. If a stranger sent it in Eva's name, and
    # she followed the link, the stranger's token would otherwise show that she has signed.
    signature.token_digest = digest(token)
    signature.email_index = form.email_index
    signature.personal = vault.encrypt(details)
    session.flush()
    session.execute(delete(Signature).where(signer_condition, ~SIGNED_CONDITION))
    if details["may_contact"]:
        register_confirmed_prospect(
            session,
            tree,
            vault,
            unit=petition.unit,
            name=details["name"],
            email=details["email"],
            via=via,
            notice_version=details["notice_version"],
            language=details["language"],
        )
    return signature


def _lock_petition_of_form(
    session: Session, form_id: UUID, token: str
) -> tuple[Petition, Signature]:
    """Lock the form's petition, and return it with the form as it is after the lock.

    If the signer clicked twice and had signed before, the first request may have deleted the form,
    and moved its token to the earlier signature. The token then finds that signature instead.
    """
    # Take this lock first, because an erasure locks prospects and signatures in the other order.
    lock_identities(session)
    same_form_condition = (Signature.id == form_id) | (Signature.token_digest == digest(token))
    of_form = select(Signature.petition_id).where(same_form_condition)
    petition = session.scalar(select(Petition).where(Petition.id.in_(of_form)).with_for_update())
    form = session.scalar(select(Signature).where(same_form_condition))
    if petition is None or form is None or form.petition_id != petition.id:
        raise wrong_code()
    return petition, form


def _turn_into_signature(session: Session, petition: Petition, form: Signature) -> None:
    signed = select(func.count()).where(
        Signature.mailbox_index == form.mailbox_index, SIGNED_CONDITION
    )
    if session.scalars(signed).one() >= MAX_SIGNERS_PER_MAILBOX:
        raise Conflict(
            "petition_mailbox_full",
            f"{MAX_SIGNERS_PER_MAILBOX} people have signed from this mailbox. "
            "Sign with another e-mail address.",
        )
    form.signed_on = clock.today()
    form.counted_in = petition.unit
    count_signature(session, petition, form, 1)
    if not form.is_mailed:
        # The mailbox was over its limit, so the signer used the code from another form's mail,
        # perhaps a relative's. Send a receipt, so that they get their own withdrawal link.
        mail_code_or_receipt(session, form)


def count_signature(session: Session, petition: Petition, row: Signature, change: int) -> None:
    """Add `change` to the petition's number of signatures. The petition must be locked."""
    if row.signed_on and row.counted_in:
        petition.online += change
        event = SignaturesCounted(unit=row.counted_in, counted_on=row.signed_on, change=change)
        outbox.append(session, event)
