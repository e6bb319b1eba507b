"""Tells access who is signing in."""

from contextlib import suppress

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.correspondence.sign_in import (
    AddressOwner,
    AddressOwners,
    Identities,
    IdentitiesRequest,
    Identity,
)
from services.membership.correspondence.recipients import address_id
from services.membership.members.models import Member
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.normalisation import normalise_email
from services.membership.personal_data.vault import Vault

MAX_OWNERS = 8
"""More members than a family has share only a placeholder address, which signs nobody in."""


def find_owners(session: Session, vault: Vault, email: str) -> AddressOwners:
    with suppress(ValueError):
        email = normalise_email(email)
    mark = vault.index("email", email.casefold())
    query = select(Member.id).where(Member.email_mark == mark, Member.status == "member")
    ids = session.scalars(query.order_by(Member.id).limit(MAX_OWNERS + 1)).all()
    owners = [AddressOwner(member_id=each, address_id=address_id(each, mark)) for each in ids]
    return AddressOwners(mark=mark.hex(), owners=owners if len(ids) <= MAX_OWNERS else [])


def get_identities(
    session: Session, vault: Vault, request: IdentitiesRequest, who: str
) -> Identities:
    query = select(Member.id, Member.email_mark, Member.personal, Member.unit)
    query = query.where(Member.status == "member")
    members = [
        Identity(
            member_id=member_id,
            address_id=address_id(member_id, mark) if mark else None,
            name=vault.decrypt(personal)["name"] if request.purpose else None,
            unit=unit,
        )
        for member_id, mark, personal, unit in session.execute(
            query.where(Member.id.in_(request.member_ids)).order_by(Member.id)
        )
    ]
    if request.purpose:
        ids = [member.member_id for member in members]
        log_access(session, who=who, members=ids, purpose=request.purpose, what="read")
    return Identities(members=members)
