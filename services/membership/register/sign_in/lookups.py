"""Tells the access service which members have an e-mail address, and who a member is."""

from contextlib import suppress

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.contracts.recipients import (
    MAX_IDS,
)
from infra.contracts.sign_in import (
    AddressOwner,
    AddressOwners,
    Identities,
    IdentitiesRequest,
    Identity,
)
from services.membership.member_details.bounces import bounced_condition
from services.membership.member_details.formats import normalise_email
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.recipients import address_id
from services.membership.roles.shared_addresses import find_sharing

MAX_OWNERS = 8
"""The most members who can share an e-mail address and still sign in with it.

The members are counted separately for each `Member.identified_by`, which is the unit whose officer
entered their details. So if Lund's registrar invents nine members with Eva's address, those nine
are ignored, and Eva in Malmö can still sign in.
"""


def find_owners(session: Session, vault: Vault, email: str) -> AddressOwners:
    """Return the current members who can sign in with this e-mail address."""
    # Anybody can type anything here. A malformed address is looked up as typed, and is no error.
    with suppress(ValueError):
        email = normalise_email(email)
    blind_index = vault.index("email", email.casefold())
    sharers = func.count().over(partition_by=Member.identified_by).label("sharers")
    query = select(Member.id, sharers, bounced_condition(Member.id, Member.email_index))
    query = query.where(Member.email_index == blind_index, Member.status == "member")
    # The smallest groups come first, so that invented members cannot fill the limit.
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
    query = query.where(Member.status == "member", Member.id.in_(request.member_ids))
    # `shared_in` asks which of them share their e-mail address with a member of that unit.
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
            query.order_by(Member.id)
        )
    ]
    return Identities(members=members)
