"""Records the changes that affect who can sign in as a member, such as a new e-mail address.

A notice, which cannot be cancelled, is mailed to the former address. Merging two members, or
undoing a merge, counts as a change of both members' e-mail addresses.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Annotated, Literal, TypedDict, get_args
from uuid import UUID, uuid4

from sqlalchemy import ForeignKey, LargeBinary, String, Text, delete, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.mail_requests import MembershipChange
from infra.core.ids import new_id
from infra.database import Base, UtcDateTime, insert_ignore
from infra.domain.mailed_codes import MailedCode
from infra.domain.organisation.units import load_tree
from infra.events import outbox
from infra.localisation import clock
from infra.localisation.texts import TEXTS
from infra.programme.retention import RETENTION
from infra.programme.tree import ROOT
from infra.security import context
from infra.validation.fields import HEX_ID, ChoiceField
from services.membership.events import MembershipEvent
from services.membership.member_details.access_log import log_access
from services.membership.member_details.audit_log import record
from services.membership.member_details.contact_flags import is_flagged
from services.membership.member_details.member import Member
from services.membership.member_details.vault import EmailData, PersonalData, Vault
from services.membership.member_details.views import Names
from services.membership.register.duplicates import merged_ids_of
from services.membership.roles.holders import APPOINT_SCOPE, OFFICER_CONDITION, is_shared

Cause = Literal["edit", "import", "merge", "merge_void"]
NumberCause = Literal["number_added", "number_changed"]
"""The `AddressChange.cause` values for a change of the number used in single sign-on."""

NoNoticeCause = Literal["registration", "joining", "details"]
"""The `AddressChange.cause` values for changes that are recorded but not mailed to the member."""

UNSHARED = "unshared"
"""The `AddressChange.cause` that says another member used to share an officer's e-mail address."""

AUDIT_KIND_OF_CAUSE = {
    "merge": "member_merged",
    "merge_void": "merge_voided",
    **dict.fromkeys(get_args(NumberCause), "number_changed"),
}

WARNING_PERIOD = timedelta(days=90)

APPOINTING = "Appointing to a role"


class FormerAddressData(TypedDict):
    """A member's former e-mail address, with their language and unit at the time of the change."""

    email: str
    language: str | None
    unit: str


class AddressChange(Base):
    """A change of a member's e-mail address, or of the details that say who the member is.

    `who` made the change. `appoints_in` is the unit, if any, in which `who` was allowed to appoint
    officers. `former` is the old e-mail address, encrypted. It is kept for a while, so that a
    notice can be mailed to it.
    """

    __tablename__ = "address_change"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID | None] = mapped_column(ForeignKey("member.id"))
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    who: Mapped[str | None] = mapped_column(Text)
    appoints_in: Mapped[str | None] = mapped_column(String(64))
    cause: Mapped[str] = mapped_column(String(20))
    former: Mapped[bytes | None] = mapped_column(LargeBinary)


class MembershipNotice(Base):
    """A mail about a changed membership, as `notices.py` describes.

    `address` is an encrypted FormerAddressData, or None for the member's current e-mail address.
    """

    __tablename__ = "membership_notice"

    id: Mapped[UUID] = mapped_column(primary_key=True, default=uuid4)
    member_id: Mapped[UUID] = mapped_column(index=True)
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    change: Mapped[MembershipChange] = mapped_column(String(20))
    from_unit: Mapped[str] = mapped_column(String(64))
    unit: Mapped[str] = mapped_column(String(64))
    left_on: Mapped[date | None]
    address: Mapped[bytes | None] = mapped_column(LargeBinary)
    is_published: Mapped[bool] = mapped_column(default=False, index=True)


class AddressRequest(MailedCode):
    """A member's request to change e-mail address, pending until they enter the mailed code.

    `wanted` holds the new address, encrypted, until the member's address changes.
    """

    __tablename__ = "address_request"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    wanted: Mapped[bytes | None] = mapped_column(LargeBinary)


@dataclass(frozen=True, kw_only=True)
class RecordWarning:
    """Warns a chair, before appointing a member, that somebody changed the member's record.

    The change could be an attempt to take over the account. Only changes in the last 90 days count,
    and only those by people who may not themselves appoint officers in the chair's unit.
    """

    cause: Annotated[
        str, ChoiceField(*get_args(Cause), *get_args(NumberCause), *get_args(NoNoticeCause))
    ]
    at: datetime
    by_name: str | None


@dataclass(frozen=True, kw_only=True)
class AddressResponse:
    """A member's e-mail address and who last set it, to be checked before inviting an officer.

    `is_shared` is true if another member whom the caller can see has the same address. `was_shared`
    is true if another member used to have it, and so may still read the mailbox. `set_in` is
    `registration`, and `set_at` null, if the address has never changed. `set_by` is the `member`,
    another `person`, or a `system` such as the operator. `set_by_name` is null for a system or an
    erased person.
    """

    email: str | None
    is_shared: bool
    was_shared: bool
    has_bounced: bool
    set_in: Annotated[str, ChoiceField("registration", *get_args(Cause))]
    set_at: datetime | None
    set_by: Annotated[str, ChoiceField("member", "person", "system")]
    set_by_name: str | None
    warnings: list[RecordWarning]


@dataclass(frozen=True, kw_only=True)
class AddressChanged(MembershipEvent, subject="member/{member_id}"):
    """A member's e-mail address was added, replaced or removed after the registration.

    A merge, or undoing one, publishes this event for both records. `had_address` is true if there
    is a former address to notify. If `cause` is `number_added` or `number_changed`, only the number
    that identifies the member in single sign-on has changed.

    `is_imposed` is true if the member did not make the change, which may therefore let somebody
    else sign in as them. It is false for a record that keeps its address through a merge.
    """

    change_id: UUID
    member_id: UUID
    had_address: bool
    is_imposed: bool
    cause: Annotated[str, ChoiceField(*get_args(Cause), *get_args(NumberCause))]


def address_of(personal: PersonalData) -> str:
    """Return the e-mail address case-folded for comparison, or an empty string."""
    return (personal.get("email") or "").casefold()


def record_change(
    session: Session,
    vault: Vault,
    member: Member,
    notified: PersonalData,
    cause: Cause | NumberCause,
    *,
    keeps_address: bool = False,
) -> None:
    """Record that a member's e-mail address or single sign-on number changed, and mail a notice.

    The notice goes to the e-mail address in `notified`. A person who changes somebody else's record
    must have confirmed their identity recently. `keeps_address` is for the target of a merge.
    """
    about = context.current()
    change = _new_change(member.id, cause)
    if cause in AUDIT_KIND_OF_CAUSE or about.caller != str(member.id):
        if about.person is not None:
            about.person.require_recent_auth()
        record(session, AUDIT_KIND_OF_CAUSE.get(cause, "address_changed"), member.unit, [member.id])
    change.former = _keep_address(session, vault, member, notified)
    session.add(change)
    # Cancel pending requests, which could give the account back to the former address's owner.
    session.execute(update(AddressRequest).filter_by(member_id=member.id).values(wanted=None))
    is_own_edit = cause == "edit" and about.caller == str(member.id)
    outbox.append(
        session,
        AddressChanged(
            change_id=change.id,
            member_id=member.id,
            had_address=change.former is not None,
            is_imposed=not (is_own_edit or keeps_address),
            cause=cause,
        ),
    )


def _keep_address(
    session: Session, vault: Vault, member: Member, personal: PersonalData
) -> bytes | None:
    """Encrypt an e-mail address that the member may lose, and send their earlier notices there."""
    if not (email := personal.get("email")):
        return None
    former = FormerAddressData(email=email, language=personal.get("language"), unit=member.unit)
    address = vault.encrypt(former)
    notices = update(MembershipNotice).filter_by(member_id=member.id, address=None)
    session.execute(notices.values(address=address))
    return address


def record_unsharing(session: Session, vault: Vault, member: Member, former: str) -> None:
    """Flag the officers who still use `former`, the e-mail address that this member gave up.

    The member may still be able to read their mail. Only the member's unit is searched, because a
    caller could otherwise register a fake member to learn who in another unit has an address.
    """
    query = select(Member.id).filter_by(unit=member.unit, email_index=vault.index("email", former))
    session.add_all(
        AddressChange(id=new_id(), member_id=holder_id, at=clock.now(), cause=UNSHARED)
        for holder_id in session.scalars(query.where(OFFICER_CONDITION)).all()
    )


def record_merge(
    session: Session,
    vault: Vault,
    member: Member,
    target: Member,
    cause: Cause,
    *,
    keeps_address: bool,
) -> None:
    """Record a merge, or its undoing, like an e-mail change: it affects who can sign in.

    `keeps_address` says whether the target has the same e-mail address before and afterwards.
    """
    own = vault.decrypt(member.personal)
    other = vault.decrypt(target.personal)
    record_change(session, vault, member, own, cause)
    notified: PersonalData = {} if address_of(own) == address_of(other) else other
    record_change(session, vault, target, notified, cause, keeps_address=keeps_address)
    who = context.current().caller or "service:membership"
    ids = [member.id, target.id]
    log_access(session, who=who, members=ids, purpose=TEXTS["purposes"][cause], what="patch")


def record_change_without_notice(
    session: Session, member_ids: Collection[UUID], cause: NoNoticeCause
) -> None:
    """Record a change without mailing the members, to warn a chair who later appoints them.

    Nothing is recorded if the caller may appoint officers in the whole party.
    """
    if _appoints_in(cause) != ROOT:
        insert_ignore(
            session, AddressChange, [_new_change(member_id, cause) for member_id in member_ids]
        )


def _new_change(member_id: UUID, cause: Cause | NumberCause | NoNoticeCause) -> AddressChange:
    return AddressChange(
        id=new_id(),
        member_id=member_id,
        at=clock.now(),
        who=context.current().caller,
        appoints_in=_appoints_in(cause),
        cause=cause,
    )


def _appoints_in(cause: Cause | NumberCause | NoNoticeCause) -> str | None:
    """Return the unit in which the caller may appoint officers, or None.

    The operator and party-wide systems count as the party's chair, and the public form as nobody.
    """
    about = context.current()
    if cause == "joining":
        return None
    if about.person is None and about.unit in (None, ROOT):
        return ROOT
    return about.unit if APPOINT_SCOPE in about.scopes else None


def delete_old_addresses(session: Session) -> None:
    oldest = clock.now() - RETENTION.former_addresses
    session.execute(delete(MembershipNotice).where(MembershipNotice.at < oldest))
    expired_condition = AddressChange.former.is_not(None) & (AddressChange.at < oldest)
    session.execute(delete(AddressChange).where(expired_condition).filter_by(member_id=None))
    session.execute(update(AddressChange).where(expired_condition).values(former=None))
    old_condition = AddressRequest.sent_at < clock.now() - RETENTION.forms
    session.execute(delete(AddressRequest).where(old_condition))


def export_address_changes(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(AddressChange).where(AddressChange.member_id == member_id)
    return [
        {
            "at": change.at,
            "who": change.who,
            "cause": change.cause,
            "former": vault.decrypt_as(FormerAddressData, change.former or b"").get("email"),
        }
        for change in session.scalars(query.order_by(AddressChange.at, AddressChange.id))
    ]


def export_address_requests(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(AddressRequest).where(AddressRequest.member_id == member_id)
    return [
        {
            "at": request.sent_at,
            "email": vault.decrypt_as(EmailData, request.wanted or b"").get("email"),
        }
        for request in session.scalars(query.order_by(AddressRequest.sent_at, AddressRequest.id))
    ]


def erase_address_changes(session: Session, member_id: UUID) -> None:
    """Erase the member's history of e-mail addresses, and the notices about their membership.

    If somebody else changed the address, the pending notice to the old address is kept, so that
    pseudonymising a member cannot hide that their account was hijacked.
    """
    notice_condition = AddressChange.former.is_not(None) & (AddressChange.who != str(member_id))
    notices = update(AddressChange).where(notice_condition).filter_by(member_id=member_id)
    session.execute(notices.values(member_id=None))
    session.execute(delete(MembershipNotice).filter_by(member_id=member_id))
    session.execute(delete(AddressRequest).where(AddressRequest.member_id == member_id))
    session.execute(delete(AddressChange).where(AddressChange.member_id == member_id))


def read_address(session: Session, vault: Vault, member: Member, who: str) -> AddressResponse:
    """Return the member's e-mail address and who set it, and record this in the access log."""
    own_change_condition = AddressChange.member_id.in_(merged_ids_of(session, member.id))
    query = (
        select(AddressChange)
        .where(own_change_condition)
        .order_by(AddressChange.at, AddressChange.id)
    )
    changes = session.scalars(query).all()
    change = next(
        (candidate for candidate in reversed(changes) if candidate.cause in get_args(Cause)), None
    )
    since = changes[changes.index(change) :] if change else changes
    subject = (change.who if change else member.registered_by) or ""
    author = session.get(Member, UUID(subject)) if HEX_ID.match(subject) else None
    read = {member.id}
    name = None
    if author is not None and author.personal:
        read.add(author.id)
        name = vault.decrypt(author.personal)["name"]
    log_access(session, who=who, members=read, purpose=APPOINTING, what="read")
    return AddressResponse(
        email=vault.decrypt(member.personal).get("email"),
        is_shared=is_shared(session, member.id),
        was_shared=any(recent_change.cause == UNSHARED for recent_change in since),
        has_bounced=is_flagged(session, member),
        set_in=change.cause if change else "registration",
        set_at=change.at if change else None,
        set_by="system" if author is None else "member" if author.id == member.id else "person",
        set_by_name=name,
        warnings=_warnings(
            session,
            vault,
            [address_change for address_change in changes if address_change.cause != UNSHARED],
        ),
    )


def _warnings(
    session: Session, vault: Vault, changes: Collection[AddressChange]
) -> list[RecordWarning]:
    """Warn of recent changes by people who may not appoint officers in the caller's unit."""
    own_and_higher_units = load_tree(session).path(context.current().unit or ROOT)
    latest = {
        (
            change.cause,
            UUID(change.who) if change.who and HEX_ID.match(change.who) else None,
        ): change.at
        for change in changes
        if change.at > clock.now() - WARNING_PERIOD
        and change.appoints_in not in own_and_higher_units
        and (change.cause, change.who) != ("edit", str(change.member_id))
    }
    names = Names(session, vault, (author_id for _, author_id in latest))
    return [
        RecordWarning(cause=cause, at=at, by_name=names.of_actor(author_id))
        for (cause, author_id), at in latest.items()
    ]
