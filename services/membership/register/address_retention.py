"""Expires, exports and erases what is stored about changes of a member's e-mail address."""

from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.vault import EmailData, Vault
from services.membership.register.address_models import (
    AddressRequest,
    MembershipNotice,
    SignInChange,
)


def delete_old_addresses(session: Session) -> None:
    """Delete old notices, requests and former e-mail addresses. Who made each change is kept."""
    oldest = clock.now() - RETENTION.former_addresses
    session.execute(delete(MembershipNotice).where(MembershipNotice.at < oldest))
    expired_condition = SignInChange.former.is_not(None) & (SignInChange.at < oldest)
    # An erased member's row was kept only for its notice, so all of it is deleted.
    session.execute(delete(SignInChange).where(expired_condition).filter_by(member_id=None))
    session.execute(update(SignInChange).where(expired_condition).values(former=None))
    old_condition = AddressRequest.sent_at < clock.now() - RETENTION.forms
    session.execute(delete(AddressRequest).where(old_condition))


def export_sign_in_changes(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(SignInChange).where(SignInChange.member_id == member_id)
    return [
        {
            "at": change.at,
            "who": change.who,
            "cause": change.cause,
            "former": _email_in(vault, change.former),
        }
        for change in session.scalars(query.order_by(SignInChange.at, SignInChange.id))
    ]


def export_address_requests(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    query = select(AddressRequest).where(AddressRequest.member_id == member_id)
    return [
        {
            "at": request.sent_at,
            "email": _email_in(vault, request.wanted),
        }
        for request in session.scalars(query.order_by(AddressRequest.sent_at, AddressRequest.id))
    ]


def _email_in(vault: Vault, encrypted: bytes | None) -> str | None:
    return vault.decrypt_as(EmailData, encrypted)["email"] if encrypted else None


def erase_sign_in_changes(session: Session, *member_ids: UUID) -> None:
    """Erase the members' history of e-mail addresses, and the notices about their membership.

    If somebody else changed the address, the pending notice to the old address is kept, so that
    pseudonymising a member cannot hide that their account was hijacked.
    """
    notices = select(SignInChange).where(
        SignInChange.member_id.in_(member_ids), SignInChange.former.is_not(None)
    )
    for notice in session.scalars(notices.with_for_update()).all():
        if notice.who and notice.who != str(notice.member_id):
            notice.member_id = None  # Detach the row, so that it is not deleted below.
    for model in (MembershipNotice, AddressRequest, SignInChange):
        session.execute(delete(model).where(model.member_id.in_(member_ids)))
