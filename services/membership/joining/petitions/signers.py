"""Lists, exports and deletes the personal details of people who have signed a petition."""

from collections.abc import Container, Mapping
from datetime import datetime
from uuid import UUID

from sqlalchemy import delete, or_, select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database.job_records import take_batch
from infra.database.paging import Page, page
from infra.database.queries import get_row, subtree_condition
from infra.domain.mailed_codes import LIFETIME
from infra.domain.organisation.units import Unit, load_tree
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import ROOT
from infra.security.link_tokens import digest
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes, not_none
from services.membership.joining.petitions.models import (
    SIGNED_CONDITION,
    Petition,
    Signature,
    SignerData,
)
from services.membership.joining.petitions.schemas import ListedSignature, OwnSignature
from services.membership.joining.petitions.signing.confirming import count_signature
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.access_log import Access
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.matches import is_trusted_in
from services.membership.member_details.member import Member
from services.membership.member_details.same_person import same_sender_condition
from services.membership.member_details.vault import Vault

DELETE_BATCH_SIZE = 500


def list_signers(
    session: Session, vault: Vault, petition: Petition, query: Paging
) -> Page[ListedSignature]:
    """Return a page of a petition's signers, oldest first. The caller must log the access."""
    signed = select(Signature).where(Signature.petition_id == petition.id, SIGNED_CONDITION)
    rows = page(session, signed, (Signature.id,), query, ascending=True)
    items = [
        from_attributes(
            ListedSignature,
            signature,
            name=vault.decrypt_as(SignerData, signature.personal)["name"],
            signed_on=not_none(signature.signed_on),
        )
        for signature in rows.items
    ]
    return Page(items, rows.next)


def find_by_link(session: Session, token: str) -> Signature | None:
    return session.scalar(
        select(Signature).where(Signature.link_digest == digest(token), SIGNED_CONDITION)
    )


def describe_own(session: Session, vault: Vault, signature: Signature | None) -> OwnSignature:
    if signature is None:
        raise NotFound("There is no such signature. It is unconfirmed, withdrawn or deleted.")
    # The access log stores a signature's id in the same column as a member's id.
    readings = session.scalars(select(Access.at).filter_by(member_id=signature.id))
    read_on = sorted({clock.day_of(read_at) for read_at in readings})
    details = vault.decrypt_as(SignerData, signature.personal)
    return OwnSignature(
        name=details["name"],
        email=details["email"],
        language=details["language"],
        may_contact=details["may_contact"],
        notice_version=details["notice_version"],
        signed_on=not_none(signature.signed_on),
        read_on=read_on,
    )


def withdraw_signature(session: Session, signature: Signature) -> None:
    """Delete a signature, and take it out of the counts."""
    petition = get_row(session, Petition, signature.petition_id, lock=True)
    # Another transaction may have deleted it before this one got the lock.
    if session.scalar(delete(Signature).filter_by(id=signature.id).returning(Signature.id)):
        count_signature(session, petition, signature, -1)


def delete_expired_signatures(session: Session) -> bool:
    """Delete a batch of expired signatures, confirmed or not. Returns whether more may remain."""
    cutoff = clock.today() - RETENTION.signatures
    # A closed unit's `valid_from` is the day on which it closed.
    closed_units = select(Unit.code).where(~Unit.open, Unit.valid_from < cutoff)
    over = select(Petition.id).where((Petition.last_day < cutoff) | Petition.unit.in_(closed_units))
    stale_condition = ~SIGNED_CONDITION & (Signature.sent_at < clock.now() - LIFETIME)
    # Check the signature's own age too, because a unit's closing can be backdated.
    old_condition = Signature.petition_id.in_(over) & (Signature.signed_on < cutoff)
    expired = select(Signature.id).where(or_(stale_condition, old_condition))
    ids = take_batch(
        session,
        expired.limit(DELETE_BATCH_SIZE).with_for_update(skip_locked=True),
        id_column=Signature.id,
    )
    session.execute(delete(Signature).where(Signature.id.in_(ids)))
    return len(ids) == DELETE_BATCH_SIZE


def erase_signatures(
    session: Session, person: Member | Prospect, spared: Container[str] = ()
) -> None:
    """Delete a person's signatures on the petitions of the caller's units.

    Signature counts are not reduced. Otherwise an officer could register a fake member with
    someone's name and e-mail address, erase it, and see from the count whether that person signed.
    """
    reached_condition = subtree_condition(Petition.unit, load_tree(session), caller_unit() or ROOT)
    sender_condition = same_sender_condition(Signature, person)
    petitions = select(Petition.id).where(reached_condition)
    found = select(Signature.id).where(sender_condition, Signature.petition_id.in_(petitions))
    ids = [found_id for found_id in session.scalars(found) if str(found_id) not in spared]
    session.execute(delete(Signature).where(Signature.id.in_(ids)))


def export_signatures(
    session: Session, vault: Vault, person: Member | Prospect, *, is_own: bool = False
) -> list[Mapping[str, object]]:
    """Return a person's confirmed signatures for a data export, matched by e-mail and first name.

    If a unit's officer entered the member's details, only petitions within that unit are searched.
    Unless the person exports their own data (`is_own`), the caller's units limit the search too.
    """
    tree = load_tree(session)
    callers_unit = None if is_own else caller_unit()
    entering_unit = person.identified_by if isinstance(person, Member) else None
    query = select(Signature, Petition).join(Petition, Petition.id == Signature.petition_id)
    query = query.where(same_sender_condition(Signature, person), SIGNED_CONDITION).order_by(
        Signature.id
    )
    return [
        {
            "title": petition.title,
            "unit": petition.unit,
            **vars(describe_own(session, vault, signature)),
        }
        for signature, petition in session.execute(query).all()
        if is_trusted_in(tree, entering_unit, petition.unit)
        and tree.within(petition.unit, callers_unit or ROOT)
    ]


def withdraw_all_but(session: Session, kept: set[UUID], known_until: datetime) -> int:
    """After a restore from backup, delete the signatures that were withdrawn since the backup.

    `kept` has the ids of the signatures that still existed at `known_until`. All other signatures
    made by then are deleted, and their number is returned.
    """
    # `kept` also lacks the signatures that have expired. Those must stay in the counts, so delete
    # them first, before the loop below would subtract them as withdrawn.
    while delete_expired_signatures(session):
        pass
    known = session.scalars(
        select(Signature.id).where(Signature.sent_at <= known_until, SIGNED_CONDITION)
    )
    removed = set(known) - kept
    for signature_id in removed:
        withdraw_signature(session, session.get_one(Signature, signature_id))
    return len(removed)
