"""Stores what the mail and access services report about reaching a member or prospect.

The reports are events: an e-mail address bounced or was confirmed, a prospect withdrew their
consent, or somebody turned mailings or calls on or off. An event names an e-mail address by its
`address_id`, a hash of the person's id and the address, which shows whether they still have it.

An event about an erased or unknown person is ignored. Each batch of events is sorted by person, so
that concurrent batches lock people in the same order.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from sqlalchemy.orm import Session

from infra.validation.fields import Version
from services.membership.joining.prospects.mail_list import withdraw_consent
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.bounces import BouncedAddress, remove_bounces_of_address
from services.membership.member_details.contact_flags import (
    TURNED_OFF,
    TURNED_ON,
    CallChoice,
    OptOut,
    announce_opt_outs,
)
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.recipients import address_id


@dataclass(frozen=True, kw_only=True)
class BounceData:
    person_id: UUID
    address_id: UUID
    since: datetime


@dataclass(frozen=True, kw_only=True)
class ConfirmedAddress:
    member_id: UUID
    address_id: UUID


@dataclass(frozen=True, kw_only=True)
class WithdrawalData:
    prospect_id: UUID
    address_id: UUID


@dataclass(frozen=True, kw_only=True)
class MailingChoiceData:
    person_id: UUID
    wanted: bool
    changed_at: datetime


@dataclass(frozen=True, kw_only=True)
class CallChoiceData:
    person_id: UUID
    do_not_call: bool
    version: Version


def apply_bounces(session: Session, bounces: Iterable[BounceData]) -> None:
    """Flag the e-mail addresses that bounced, unless the person has replaced the address.

    A `BouncedAddress` is a flag until it gets a `removed_at`. If an officer removed the flag on
    5 May, bounces that began on 3 May do not set it again, but bounces that began on 7 May do.
    """
    for bounce in sorted(bounces, key=lambda reported_bounce: reported_bounce.person_id):
        owner = _lock_owner(session, bounce.person_id, bounce.address_id)
        if owner is None:
            continue
        flag = session.get(BouncedAddress, (owner.id, owner.email_index))
        if flag is None:
            flag = BouncedAddress(person_id=owner.id, email_index=owner.email_index)
        elif flag.removed_at and flag.removed_at < bounce.since:
            flag.removed_at = None
        session.add(flag)
        session.flush()


def clear_confirmed_bounces(session: Session, confirmations: Iterable[ConfirmedAddress]) -> None:
    for confirmation in sorted(confirmations, key=lambda confirmed: confirmed.member_id):
        if owner := _lock_owner(session, confirmation.member_id, confirmation.address_id):
            remove_bounces_of_address(session, owner.email_index, owner.unit)


def apply_withdrawals(
    session: Session, vault: Vault, withdrawals: Iterable[WithdrawalData]
) -> None:
    """Erase the prospects who withdrew their consent, unless their e-mail address has changed.

    Without that exception, an officer could give a prospect the officer's own address, get a mail
    with the withdrawal link, and use the link to erase the prospect later.
    """
    for withdrawal in sorted(withdrawals, key=lambda withdrawn: withdrawn.prospect_id):
        owner = _lock_person(session, withdrawal.prospect_id)
        if isinstance(owner, Prospect) and owner.email_index:
            # The mail may have been sent before a key rotation, so try the earlier keys too.
            email = (vault.decrypt(owner.personal or b"").get("email") or "").casefold()
            indexes = [owner.email_index, *(old.index("email", email) for old in vault.earlier())]
            if withdrawal.address_id in [address_id(owner.id, index) for index in indexes]:
                withdraw_consent(session, owner)


def _lock_owner(session: Session, person_id: UUID, address: UUID) -> Member | Prospect | None:
    """Lock and return the person, if they still have the e-mail address with this id."""
    person = _lock_person(session, person_id)
    if person is None or person.email_index is None:
        return None
    return person if address_id(person_id, person.email_index) == address else None


def apply_call_choices(session: Session, choices: Iterable[CallChoiceData]) -> None:
    """Store whether each person declines phone calls. The choice with the highest version wins."""
    for choice in sorted(choices, key=lambda call_choice: call_choice.person_id):
        if _lock_person(session, choice.person_id) is None:
            continue
        stored = session.get(CallChoice, choice.person_id)
        if stored is None or stored.version < choice.version:
            session.merge(CallChoice(**vars(choice)))
            session.flush()


def apply_mailing_choices(session: Session, choices: Iterable[MailingChoiceData]) -> None:
    """Store when each person's mailings were last turned off, and last turned on.

    The two times are two rows in the table `OptOut`, with the channels TURNED_OFF and TURNED_ON.
    That table's `member_id` holds a prospect's id too.
    """
    for choice in sorted(choices, key=lambda mailing_choice: mailing_choice.person_id):
        if _lock_person(session, choice.person_id) is None:
            continue
        channel = TURNED_ON if choice.wanted else TURNED_OFF
        key = {"member_id": choice.person_id, "channel": channel}
        stored = session.get(OptOut, key)
        if stored is None or stored.recorded_at < choice.changed_at:
            with announce_opt_outs(session, [choice.person_id]):
                session.merge(OptOut(**key, recorded_at=choice.changed_at))
                session.flush()


def _lock_person(session: Session, person_id: UUID) -> Member | Prospect | None:
    """Lock and return the person's current record, following a prospect's joining and any merges.

    The lock ensures that a concurrent erasure also erases what the caller is about to store.
    """
    person: Member | Prospect | None = session.get(Member, person_id, with_for_update=True)
    person = person or session.get(Prospect, person_id, with_for_update=True)
    # A record without personal details was merged, became a member, or was erased.
    while person is not None and not person.personal:
        next_id = person.merged_into if isinstance(person, Member) else person.member_id
        person = session.get(Member, next_id, with_for_update=True) if next_id else None
    return person
