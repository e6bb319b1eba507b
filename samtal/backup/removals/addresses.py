"""Repeats the changes of e-mail addresses, and of the numbers that single sign-on matches on.

Whoever has the former address or number could otherwise sign in as the member. The records of the
changes are copied too, so a chair who appoints the member is still told who made them.
"""

from collections import defaultdict
from datetime import datetime, timedelta
from typing import Any, NotRequired, TypedDict, cast
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.change_log import ChangeEntry
from infra.domain.organisation.units import load_tree
from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored
from samtal.backup.removals.merges import read_duplicates
from services.membership.member_details.member import Member
from services.membership.member_details.vault import EmailData, PersonalData
from services.membership.organisation.contact_addresses import ContactAddress, set_contact_address
from services.membership.register.address_models import SignInChange
from services.membership.register.addresses import address_of
from services.membership.register.updates import repeat_sign_in_changes

EMAIL_CAUSES = ("edit", "import", "merge", "merge_void")
NUMBER_CAUSE = "number_changed"
NUMBER_FIELDS = ("member_number", "personal_number")
REQUEST_DURATION = timedelta(minutes=1)


class Change(TypedDict):
    """A SignInChange, with the details that it gave the member."""

    id: str
    at: str
    who: str | None
    appoints_in: str | None
    cause: str
    former: str | None
    is_imported: bool
    details: dict[str, Any]
    duplicate_ids: NotRequired[list[str]]
    """The records that have been merged into the member."""


def _read_changes(session: Session, cipher: Cipher) -> dict[str, list[Change]]:
    """Return each member's changes, oldest first."""
    query = (
        select(SignInChange, Member.personal)
        .join(Member, Member.id == SignInChange.member_id)
        .where(SignInChange.cause.in_((*EMAIL_CAUSES, NUMBER_CAUSE)))
    )
    changes: dict[str, list[Change]] = defaultdict(list)
    # Going back in time from the present address, each change gives the address before it.
    emails: dict[UUID | None, str | None] = {}
    # A former number is not stored, so only the latest change has a known number. No number is the
    # safe choice for an edit that an import has overwritten.
    renumbered_ids = set[UUID | None]()
    duplicates = read_duplicates(session)
    for change, encrypted in session.execute(query.order_by(SignInChange.at.desc())).all():
        # A merged duplicate has no details, but its merge has the address that it had.
        personal = cipher.decrypt_as(PersonalData, encrypted) if encrypted else PersonalData()
        email = emails.setdefault(change.member_id, personal.get("email"))
        if change.cause == NUMBER_CAUSE:
            known = {} if change.member_id in renumbered_ids else dict(personal)
            renumbered_ids.add(change.member_id)
            numbers: dict[str, Any] = {name: known.get(name) for name in NUMBER_FIELDS}
            saved = _as_saved(change, numbers, is_imported=not _is_edited_number(session, change))
        else:
            saved = _as_saved(change, {"email": email}, is_imported=change.cause == "import")
            emails[change.member_id] = _email_before(cipher, change, email)
        if change.member_id in duplicates:
            saved["duplicate_ids"] = [str(key) for key in duplicates[change.member_id]]
        if not change.cause.startswith("merge"):
            changes[str(change.member_id)].insert(0, saved)
    return dict(changes)


def _email_before(cipher: Cipher, change: SignInChange, email_after: str | None) -> str | None:
    """Return None also if the former address has expired, since no address is the safe choice."""
    if change.former:
        return cipher.decrypt_as(EmailData, change.former)["email"]
    return email_after if change.cause.startswith("merge") else None


def _is_edited_number(session: Session, change: SignInChange) -> bool:
    """Whether the change log has an edit for a new number, whose cause is the same in an import."""
    edit = select(ChangeEntry.id).filter_by(
        operation="change_member", record=str(change.member_id), who=change.who
    )
    period_condition = ChangeEntry.at.between(change.at, change.at + REQUEST_DURATION)
    return session.scalar(edit.where(period_condition).limit(1)) is not None


def _as_saved(change: SignInChange, details: dict[str, Any], *, is_imported: bool) -> Change:
    return Change(
        id=str(change.id),
        at=change.at.isoformat(),
        who=change.who,
        appoints_in=change.appoints_in,
        cause=change.cause,
        former=change.former.decode() if change.former else None,
        is_imported=is_imported,
        details=details,
    )


def _repeat_changes(restored: Restored, changes_by_member: dict[str, list[Change]]) -> None:
    session = restored.session
    known_ids = {str(change_id) for change_id in session.scalars(select(SignInChange.id))}
    fields = ("email", restored.vault.single_sign_on_field)
    for member_id, changes in changes_by_member.items():
        later = [change for change in changes if change["id"] not in known_ids]
        member = session.get(Member, UUID(member_id)) if later else None
        if member is None or member.status not in ("member", "left"):
            continue
        edits = [change for change in later if not change["is_imported"]]
        if len(edits) < len(later):
            restored.outcome.imported += 1
        if not edits:
            continue
        latest = {name: value for edit in edits for name, value in edit["details"].items()}
        details = {name: value for name, value in latest.items() if name in fields}
        with restored.repeat_one():
            rows = [_as_row(member, edit) for edit in edits]
            repeat_sign_in_changes(
                session, restored.vault, member, cast("PersonalData", details), rows
            )
        _remove_from_duplicates(restored, edits)


def _remove_from_duplicates(restored: Restored, edits: list[Change]) -> None:
    """Take the replaced addresses from the member's duplicates, which are separate again."""
    session, vault = restored.session, restored.vault
    replaced = {
        address_of(vault.decrypt(edit["former"].encode()))
        for edit in edits
        if edit["former"] and "email" in edit["details"]
    }
    for duplicate_id in edits[-1].get("duplicate_ids", ()):
        duplicate = session.get(Member, UUID(duplicate_id))
        if duplicate is None or duplicate.status not in ("member", "left"):
            continue
        if address_of(vault.decrypt(duplicate.personal)) in replaced:
            with restored.repeat_one():
                repeat_sign_in_changes(session, vault, duplicate, PersonalData(email=None), [])


def _as_row(member: Member, change: Change) -> SignInChange:
    return SignInChange(
        id=UUID(change["id"]),
        member_id=member.id,
        at=datetime.fromisoformat(change["at"]),
        who=change["who"],
        appoints_in=change["appoints_in"],
        cause=change["cause"],
        former=change["former"].encode() if change["former"] else None,
    )


def _read_contact_addresses(session: Session, cipher: Cipher) -> dict[str, str]:
    rows = session.execute(select(ContactAddress.id, ContactAddress.content))
    return {row.id: cipher.decrypt_as(EmailData, row.content)["email"] for row in rows}


def _repeat_contact_addresses(restored: Restored, emails: dict[str, str]) -> None:
    """Replace or remove a unit's public address again, which receives its members' replies."""
    session = restored.session
    tree = load_tree(session)
    for unit, email in _read_contact_addresses(session, restored.cipher).items():
        if emails.get(unit) != email:
            with restored.repeat_one():
                set_contact_address(session, tree, restored.vault, unit, emails.get(unit))


KINDS = (
    Kind(
        "sign_in_changes",
        "members' e-mail addresses or sign-in numbers changed",
        "membership",
        _read_changes,
        _repeat_changes,
    ),
    Kind(
        "contact_addresses",
        "units' e-mail addresses changed",
        "membership",
        _read_contact_addresses,
        _repeat_contact_addresses,
        goes_by_absence=True,
    ),
)
