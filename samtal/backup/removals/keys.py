"""Repeats the revocations of passkeys, canvass links, volunteers' phones and calendar links."""

from datetime import datetime
from typing import TypedDict

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored
from services.access.links.canvasses import CanvassLink
from services.access.links.phones import DeviceSession
from services.access.links.revocations import revoke_tokens
from services.access.sign_in.passkeys import Passkey, remove_passkeys
from services.campaign.annual_plans.calendars.tokens import CalendarToken

LINK_ENDS = ("until", "closed_at", "revoked_at")
"""The times from which a link stops working. A link that has only ended takes late reports."""


class Phone(TypedDict):
    cookie_digest: str
    revoked_at: str | None


def _read_passkeys(session: Session, _: Cipher) -> list[str]:
    return [str(passkey_id) for passkey_id in session.scalars(select(Passkey.id))]


def _repeat_passkeys(restored: Restored, remaining_ids: list[str]) -> None:
    session = restored.session
    remaining = set(remaining_ids)
    # The replaced data may never have had the newer passkeys.
    known = select(Passkey.id).where(Passkey.created_at <= restored.history.known_until)
    removed = [key_id for key_id in session.scalars(known) if str(key_id) not in remaining]
    owners_before = set(session.scalars(select(Passkey.member_id)))
    remove_passkeys(session, Passkey.id.in_(removed))
    restored.outcome.repeated += len(removed)
    # A member who lost all passkeys was reset, which also revokes their calendar and mail links.
    owners_after = set(session.scalars(select(Passkey.member_id)))
    for member_id in owners_before - owners_after:
        revoke_tokens(session, load_tree(session), member_id, "account")


def _read_links(session: Session, _: Cipher) -> dict[str, dict[str, str]]:
    query = select(CanvassLink.id, *(getattr(CanvassLink, name) for name in LINK_ENDS))
    return {
        str(link_id): {
            name: time.isoformat() for name, time in zip(LINK_ENDS, times, strict=True) if time
        }
        for link_id, *times in session.execute(query)
    }


def _repeat_links(restored: Restored, ends_by_id: dict[str, dict[str, str]]) -> None:
    for link in restored.session.scalars(select(CanvassLink).filter_by(revoked_at=None)).all():
        has_changed = False
        for name, text in ends_by_id.get(str(link.id), {}).items():
            time = datetime.fromisoformat(text)
            stored = getattr(link, name)
            if stored is None or time < stored:
                setattr(link, name, time)
                has_changed = True
        if has_changed:
            restored.outcome.repeated += 1


def _read_phones(session: Session, _: Cipher) -> dict[str, Phone]:
    query = select(DeviceSession.id, DeviceSession.digest, DeviceSession.revoked_at)
    return {
        str(device.id): Phone(
            cookie_digest=device.digest.hex(),
            revoked_at=device.revoked_at.isoformat() if device.revoked_at else None,
        )
        for device in session.execute(query)
    }


def _repeat_phones(restored: Restored, phones: dict[str, Phone]) -> None:
    """Revoke phones again, and keep a cookie invalid if its phone has signed out or replaced it."""
    for device in restored.session.scalars(select(DeviceSession).filter_by(revoked_at=None)).all():
        phone = phones.get(str(device.id))
        if phone is None:
            continue
        if phone["revoked_at"]:
            device.revoked_at = datetime.fromisoformat(phone["revoked_at"])
            restored.outcome.repeated += 1
        elif restored.history.has_had_backup:
            device.digest = bytes.fromhex(phone["cookie_digest"])


def _read_calendars(session: Session, _: Cipher) -> list[str]:
    revoked = select(CalendarToken.id).where(CalendarToken.revoked_at.is_not(None))
    return [str(token_id) for token_id in session.scalars(revoked)]


def _repeat_calendars(restored: Restored, revoked_ids: list[str]) -> None:
    revoked = set(revoked_ids)
    for token in restored.session.scalars(select(CalendarToken).filter_by(revoked_at=None)).all():
        if str(token.id) in revoked:
            token.revoke()
            restored.outcome.repeated += 1


KINDS = (
    Kind("canvass_links", "canvass links ended", "access", _read_links, _repeat_links),
    Kind("phones", "phones revoked", "access", _read_phones, _repeat_phones),
    Kind("valid_keys", "passkeys removed", "access", _read_passkeys, _repeat_passkeys),
    Kind("calendars", "calendar links revoked", "campaign", _read_calendars, _repeat_calendars),
)
