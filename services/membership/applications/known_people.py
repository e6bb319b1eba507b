"""Finds an applicant among members and prospects.

Only the confirmed address, or an earlier form's key, identifies somebody. Anybody can type a
stranger's name and number, and must not learn that they are a member, or get their history.
"""

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from services.membership.applications.models import Details
from services.membership.applications.schemas import KnownMember
from services.membership.members.identity_indexes import caller_unit
from services.membership.members.models import Member
from services.membership.personal_data.normalisation import fold_name
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import InterestKey, Prospect
from services.membership.prospects.person_ids import without_members


def find_member(session: Session, tree: Tree, vault: Vault, details: Details) -> KnownMember | None:
    """Return the closest match among the members with the address whom the caller can see."""
    query = select(Member).where(Member.email_mark == _email_mark(vault, details))
    top = caller_unit()
    members = [
        member
        for member in session.scalars(query.order_by(Member.id))
        if not member.is_hidden and (top is None or tree.within(member.unit, top))
    ]
    name = fold_name(details["name"])
    namesakes = [each for each in members if fold_name(_name(vault, each.personal)) == name]
    for member in namesakes:
        if member.status == "member":
            return KnownMember(member_id=member.id, relation="member")
    for member in namesakes:
        if member.status == "left":
            return KnownMember(member_id=member.id, relation="former_member")
    for member in members:
        if member.status in ("member", "left"):
            return KnownMember(member_id=member.id, relation="same_address")
    return None


def find_prospect(session: Session, vault: Vault, details: Details) -> Prospect | None:
    """Lock and return the applicant's earliest prospect record.

    Relatives share addresses and phones, so the first name must be the same too.

    Anybody who knows a prospect's details can add a form to their record. So a key counts only if
    the record has nothing from another form, or from an officer's registration.
    """
    is_same = Prospect.email_mark == _email_mark(vault, details)
    if key := details["interest_key"]:
        is_own = InterestKey.digest == bytes.fromhex(key)
        sent = select(InterestKey.prospect_id).where(is_own)
        has_others = exists().where(InterestKey.prospect_id == Prospect.id, ~is_own)
        is_same |= Prospect.id.in_(sent) & ~has_others & ~Prospect.confirmed
    query = select(Prospect).where(is_same, Prospect.personal.is_not(None)).order_by(Prospect.id)
    first_name = fold_name(details["name"]).split()[:1]
    prospects = [
        each
        for each in session.scalars(query.with_for_update()).all()
        if fold_name(_name(vault, each.personal)).split()[:1] in (first_name, [])
        and without_members(session, [each.id])
    ]
    return min(prospects, key=lambda each: each.registered_on, default=None)


def _email_mark(vault: Vault, details: Details) -> bytes:
    return vault.index("email", details["email"].casefold())


def _name(vault: Vault, personal: bytes | None) -> str:
    return str(vault.decrypt(personal or b"").get("name") or "")
