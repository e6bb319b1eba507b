"""Finds e-mail addresses for the mail and access services, and stores bounces and opt-outs.

A bounce or opt-out is ignored if the person is erased or unknown.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial
from hashlib import sha256
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.contracts.languages import known_language
from infra.contracts.mail_requests import SpecialMail
from infra.contracts.recipients import (
    MAX_IDS,
    Fee,
    Obstacle,
    Recipient,
    RecipientsRequest,
    RecipientsResponse,
    Unreachable,
)
from infra.contracts.sign_in import (
    AddressOwner,
    AddressOwners,
    Identities,
    IdentitiesRequest,
    Identity,
)
from infra.core.errors import NotFound
from infra.validation.fields import Version
from services.membership.joining.applications.settings import get_fee
from services.membership.joining.personal_links import create_invitation_token
from services.membership.joining.prospects.mail_list import withdraw_consent
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.access_log import log_access
from services.membership.member_details.contact_flags import (
    TURNED_OFF,
    TURNED_ON,
    BouncedAddress,
    CallChoice,
    OptOut,
    announce_opt_outs,
    bounced_condition,
    mail_opt_out_times,
    remove_bounces_of_address,
)
from services.membership.member_details.fee_status import asked_to_pay_condition
from services.membership.member_details.formats import normalise_email
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.addresses import (
    AddressChange,
    FormerAddressData,
    MembershipNotice,
)
from services.membership.roles.holders import find_sharing

REPORTING = "Reporting a change of address"
NOTIFYING = "Sending mail: membership_changed"

MAX_OWNERS = 8
"""The most members who can share an e-mail address and still sign in with it.

The limit applies per registering unit, so a unit cannot lock others out by adding fake members.
"""

MAX_HOUSEHOLD = 50
"""The most members at one e-mail address who count as a household.

Above this, the address is taken for a placeholder, whose unsubscribe link must not affect them all.
"""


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


@dataclass(frozen=True)
class Person:
    """A current member or a prospect, with the columns that are needed to mail them."""

    id: UUID
    unit: str
    personal: bytes | None
    email_index: bytes | None
    bounced: bool
    is_member: bool = field(kw_only=True)


def address_id(person_id: UUID, email_index: bytes) -> UUID:
    """Derive an id for a person's e-mail address. People who share an address get different ids."""
    return UUID(bytes=sha256(person_id.bytes + email_index).digest()[:16], version=4)


def get_recipients(
    session: Session, vault: Vault, request: RecipientsRequest, who: str
) -> RecipientsResponse:
    """Return people's e-mail addresses. If `request.is_logged`, write to members' access logs."""
    people = find_people(session, request.person_ids, despite_departure=request.despite_departure)
    households = _find_households(session, people.values())
    current_ids = [current_person.id for current_person in people.values()]
    opt_outs = mail_opt_out_times(session, current_ids, request.choice)
    asked = select(Member.id).where(Member.id.in_(current_ids), asked_to_pay_condition())
    fees = dict.fromkeys(session.scalars(asked), get_fee(session))
    recipients = []
    unreachable = []
    for person_id in dict.fromkeys(request.person_ids):
        outcome = _reach(vault, person_id, people.get(person_id), request.despite_bounce)
        if isinstance(outcome, Recipient):
            person = people[person_id]
            household = households.get((person.email_index, person.unit), ())
            recipient = replace(
                outcome,
                housemate_ids=[
                    housemate_id for housemate_id in household if housemate_id != person.id
                ],
                opted_out_at=opt_outs.get(person.id),
                fee=fees.get(person.id, Fee()),
            )
            recipients.append(recipient)
        else:
            unreachable.append(Unreachable(person_id=person_id, obstacle=outcome))
    reached = (people[reached_recipient.person_id] for reached_recipient in recipients)
    members = {person.id for person in reached if person.is_member}
    if request.is_logged:
        log_access(session, who=who, members=members, purpose=request.purpose, what="mail")
    return RecipientsResponse(recipients=recipients, unreachable=unreachable)


def _find_households(
    session: Session, people: Iterable[Person]
) -> dict[tuple[bytes | None, str], list[UUID]]:
    """Return the ids of the current members in each household, by e-mail address hash and unit.

    A household never spans units. An officer could otherwise invent a member with somebody's e-mail
    address, and tell from the deliveries and mail choices that they are a member elsewhere.
    """
    blind_indexes = {person.email_index for person in people if person.email_index}
    query = select(Member.email_index, Member.unit, Member.id)
    query = query.where(Member.email_index.in_(blind_indexes), Member.current_condition())
    households = defaultdict(list)
    for blind_index, unit, member_id in session.execute(query):
        households[blind_index, unit].append(member_id)
    return {key: ids for key, ids in households.items() if len(ids) <= MAX_HOUSEHOLD}


def find_people(
    session: Session, ids: Collection[UUID], *, despite_departure: bool
) -> dict[UUID, Person]:
    """Look up current members and prospects by id. A prospect who has joined maps to the member.

    API clients choose ids, so a prospect and a member can have the same id. The member then wins.
    """
    members = select(
        Member.id,
        Member.unit,
        Member.personal,
        Member.email_index,
        bounced_condition(Member.id, Member.email_index),
    ).where(
        Member.status.in_(("member", "left")) if despite_departure else Member.current_condition()
    )
    if despite_departure:
        members = members.where(Member.departure_reason.is_distinct_from("death"))
    rows = session.execute(members.where(Member.id.in_(ids)))
    people = {row[0]: Person(*row, is_member=True) for row in rows}
    others = set(ids) - people.keys()
    others -= set(session.scalars(select(Member.id).where(Member.id.in_(others))))
    if not others:
        return people
    joined = members.add_columns(Prospect.id).join(Prospect, Prospect.member_id == Member.id)
    for *row, prospect_id in session.execute(joined.where(Prospect.id.in_(others))):
        people[prospect_id] = Person(*row, is_member=True)
    prospects = select(
        Prospect.id,
        Prospect.unit,
        Prospect.personal,
        Prospect.email_index,
        bounced_condition(Prospect.id, Prospect.email_index),
    ).where(Prospect.id.in_(others), Prospect.personal.is_not(None))
    return people | {row[0]: Person(*row, is_member=False) for row in session.execute(prospects)}


def _reach(
    vault: Vault, person_id: UUID, person: Person | None, despite_bounce: bool
) -> Recipient | Obstacle:
    if person is None:
        return "not_member"
    if person.email_index is None:
        return "no_address"
    if person.bounced and not despite_bounce:
        return "bounced_before"
    personal = vault.decrypt(person.personal or b"")
    create_token = partial(create_invitation_token, vault, person.id, personal["email"] or "")
    return Recipient(
        person_id=person_id,
        unit=person.unit,
        # Anyone can type a prospect's name into the public form, so no message repeats it.
        first_name=first_name(personal["name"]) if person.is_member else None,
        email=personal["email"] or "",
        address_id=address_id(person_id, person.email_index),
        language=known_language(personal.get("language")),
        invitation_token=None if person.is_member else create_token("invitation"),
        subscription_token=None if person.is_member else create_token("subscription"),
    )


def first_name(name: str) -> str | None:
    """Return the first name, from either "Åsa Öberg" or "Öberg, Åsa"."""
    before, _, after = name.partition(",")
    return next(iter(after.split() or before.split()), None)


def get_former_address(session: Session, vault: Vault, change_id: UUID, who: str) -> Recipient:
    """Return the e-mail address that a member had before a change, or raise NotFound.

    The result has the change's id instead of the member's, so that the notice to the old address is
    still sent if the member is merged or erased.
    """
    change = session.get(AddressChange, change_id)
    if change is None or change.former is None:
        raise NotFound("There is no such former address.")
    former = vault.decrypt_as(FormerAddressData, change.former)
    members = [change.member_id] if change.member_id else []
    log_access(session, who=who, members=members, purpose=REPORTING, what="mail")
    return Recipient(
        person_id=change.id,
        unit=former["unit"],
        first_name=None,
        email=former["email"],
        address_id=change.id,
        language=known_language(former["language"]),
    )


def read_notice(
    session: Session, vault: Vault, notice_id: UUID, contacts_of: Callable[[str], str], who: str
) -> SpecialMail | None:
    """Return the mail about a changed membership, or None if it has expired or has no recipient."""
    query = select(MembershipNotice, Member.personal).where(MembershipNotice.id == notice_id)
    row = session.execute(query.join(Member, Member.id == MembershipNotice.member_id)).first()
    if row is None:
        return None
    notice, current = row
    personal = vault.decrypt(notice.address or current)
    if not (email := personal.get("email")):
        return None
    log_access(session, who=who, members=[notice.member_id], purpose=NOTIFYING, what="mail")
    recipient = Recipient(
        person_id=notice.id,
        unit=notice.unit,
        first_name=first_name(personal.get("name", "")),
        email=email,
        address_id=notice.id,
        fee=get_fee(session),
        language=known_language(personal.get("language")),
    )
    return SpecialMail(
        recipient=recipient,
        change=notice.change,
        changed_at=notice.at,
        left_on=notice.left_on,
        contacts=contacts_of(notice.from_unit),
    )


def find_owners(session: Session, vault: Vault, email: str) -> AddressOwners:
    with suppress(ValueError):
        email = normalise_email(email)
    blind_index = vault.index("email", email.casefold())
    sharers = func.count().over(partition_by=Member.identified_by).label("sharers")
    query = select(Member.id, sharers, bounced_condition(Member.id, Member.email_index))
    query = query.where(Member.email_index == blind_index, Member.status == "member")
    rows = session.execute(query.order_by(sharers).limit(MAX_IDS))
    owners = [
        AddressOwner(
            member_id=member_id, address_id=address_id(member_id, blind_index), has_bounced=bounced
        )
        for member_id, count, bounced in rows
        if count <= MAX_OWNERS
    ]
    return AddressOwners(
        email=email.casefold() if owners else None, blind_index=blind_index.hex(), owners=owners
    )


def get_identities(session: Session, vault: Vault, request: IdentitiesRequest) -> Identities:
    """Return what the access service needs to sign in these members. Former members are omitted.

    The read is not written to the access log. Members see that log, so an entry caused by somebody
    else's sign-in would reveal that another member has the same e-mail address.
    """
    query = select(Member.id, Member.email_index, Member.personal, Member.unit, Member.confirmed_at)
    query = query.where(Member.status == "member")
    sharing = (
        find_sharing(session, request.member_ids, request.shared_in) if request.shared_in else ()
    )
    members = [
        Identity(
            member_id=member_id,
            address_id=address_id(member_id, blind_index) if blind_index else None,
            name=vault.decrypt(personal)["name"] if request.with_names else None,
            unit=unit,
            is_confirmed=confirmed_at is not None,
            shares_address=member_id in sharing,
        )
        for member_id, blind_index, personal, unit, confirmed_at in session.execute(
            query.where(Member.id.in_(request.member_ids)).order_by(Member.id)
        )
    ]
    return Identities(members=members)


def apply_bounces(session: Session, bounces: Iterable[BounceData]) -> None:
    """Flag e-mail addresses that bounced, unless replaced or cleared since the bounces began."""
    for bounce in sorted(bounces, key=lambda reported_bounce: reported_bounce.person_id):
        if owner := _lock_owner(session, bounce.person_id, bounce.address_id):
            row = session.get(BouncedAddress, (owner.id, owner.email_index))
            row = row or BouncedAddress(person_id=owner.id, email_index=owner.email_index)
            if row.removed_at and row.removed_at < bounce.since:
                row.removed_at = None
            session.add(row)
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
            # The mail may have been sent before a key rotation.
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
    """Store when each person's mailings were last turned off, and last turned on."""
    for choice in sorted(choices, key=lambda mailing_choice: mailing_choice.person_id):
        if _lock_person(session, choice.person_id) is None:
            continue
        key = {"member_id": choice.person_id, "channel": TURNED_ON if choice.wanted else TURNED_OFF}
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
    while person is not None and not person.personal:
        next_id = person.merged_into if isinstance(person, Member) else person.member_id
        person = session.get(Member, next_id, with_for_update=True) if next_id else None
    return person
