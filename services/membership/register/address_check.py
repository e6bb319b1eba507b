"""Shows a chair a member's e-mail address and who set it, before the chair appoints the member.

A new officer's invitation is mailed to that address. A registrar could therefore gain a role by
putting their own address in the record of somebody who is about to be elected. `addresses.py`
stores a `SignInChange` for each such change, and this module turns them into warnings.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated, get_args
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security import context
from infra.validation.fields import HEX_ID, ChoiceField
from services.membership.member_details.access_log import log_access
from services.membership.member_details.actor_names import Names
from services.membership.member_details.bounces import is_flagged
from services.membership.member_details.later_names import find_hidden_names
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.vault import Vault
from services.membership.register.address_models import SignInChange
from services.membership.register.addresses import UNSHARED, EmailCause, NoNoticeCause, NumberCause
from services.membership.roles.shared_addresses import is_shared

WARNING_PERIOD = timedelta(days=90)

APPOINTING = "Appointing to a role"
"""The purpose that the access log shows for this read."""


@dataclass(frozen=True, kw_only=True)
class RecordWarning:
    """Warns a chair, before appointing a member, that somebody changed the member's record.

    The change could be an attempt to take over the account. Only changes in the last 90 days count,
    and only those by people who may not themselves appoint officers in the chair's unit.
    """

    cause: Annotated[
        str, ChoiceField(*get_args(EmailCause), *get_args(NumberCause), *get_args(NoNoticeCause))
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
    set_in: Annotated[str, ChoiceField("registration", *get_args(EmailCause))]
    set_at: datetime | None
    set_by: Annotated[str, ChoiceField("member", "person", "system")]
    set_by_name: str | None
    warnings: list[RecordWarning]


def read_address(session: Session, vault: Vault, member: Member, who: str) -> AddressResponse:
    """Return the member's e-mail address and who set it, and record this in the access log."""
    changes = _read_changes(session, member)
    email_changes = [change for change in changes if change.cause in get_args(EmailCause)]
    latest = email_changes[-1] if email_changes else None
    changes_since_set = changes[changes.index(latest) :] if latest else changes
    author_id = _member_id_of(latest.who if latest else member.registered_by)
    author = session.get(Member, author_id) if author_id else None
    shown_ids = {member.id}
    author_name = None
    if author is not None and author.personal and not find_hidden_names(session, [author.id]):
        shown_ids.add(author.id)
        author_name = vault.decrypt(author.personal)["name"]
    log_access(session, who=who, members=shown_ids, purpose=APPOINTING, what="read")
    return AddressResponse(
        email=vault.decrypt(member.personal).get("email"),
        is_shared=is_shared(session, member.id),
        was_shared=any(change.cause == UNSHARED for change in changes_since_set),
        has_bounced=is_flagged(session, member),
        set_in=latest.cause if latest else "registration",
        set_at=latest.at if latest else None,
        set_by=_kind_of_author(author, member),
        set_by_name=author_name,
        warnings=_warnings(session, vault, changes),
    )


def _read_changes(session: Session, member: Member) -> Sequence[SignInChange]:
    """Return the changes of the member and of the duplicates merged into them, oldest first."""
    member_ids = merged_ids_of(session, member.id)
    query = select(SignInChange).where(SignInChange.member_id.in_(member_ids))
    return session.scalars(query.order_by(SignInChange.at, SignInChange.id)).all()


def _member_id_of(token_subject: str | None) -> UUID | None:
    """Return the member id that is a person's token subject, or None for a system's subject."""
    if token_subject and HEX_ID.match(token_subject):
        return UUID(token_subject)
    return None


def _kind_of_author(author: Member | None, member: Member) -> str:
    if author is None:
        return "system"
    return "member" if author.id == member.id else "person"


def _warnings(
    session: Session, vault: Vault, changes: Sequence[SignInChange]
) -> list[RecordWarning]:
    """Return one warning for each cause and author, with the time of their latest such change."""
    own_and_higher_units = load_tree(session).path(context.current().unit or ROOT)
    latest_times = {}
    for change in changes:
        if _needs_warning(change, own_and_higher_units):
            # The changes come oldest first, so a later one overwrites an earlier one.
            latest_times[change.cause, _member_id_of(change.who)] = change.at
    names = Names(session, vault, (author_id for _, author_id in latest_times))
    return [
        RecordWarning(cause=cause, at=at, by_name=names.of_actor(author_id))
        for (cause, author_id), at in latest_times.items()
    ]


def _needs_warning(change: SignInChange, own_and_higher_units: Collection[str]) -> bool:
    """Return whether the change is recent, and its author could not have made the appointment."""
    if change.cause == UNSHARED:
        # Nobody changed this member's record. The response reports it as `was_shared`.
        return False
    is_recent = change.at > clock.now() - WARNING_PERIOD
    author_may_appoint = change.appoints_in in own_and_higher_units
    is_own_edit = change.cause == "edit" and change.who == str(change.member_id)
    return is_recent and not author_may_appoint and not is_own_edit
