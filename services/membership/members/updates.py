"""Updates the details of a member, field by field."""

from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.database.queries import get_row
from infra.errors import Conflict, invalid
from infra.validation.date_checks import check_not_before
from infra.validation.schema import provided_fields
from services.membership.members.field_rules import PERSONAL_FIELDS, UPDATABLE_COLUMNS
from services.membership.members.identity_indexes import update_identity_indexes
from services.membership.members.models import Member, PastMembership
from services.membership.members.personal_details import check_personal_dates, personal_part
from services.membership.members.schemas import MemberPatch
from services.membership.personal_data.name_index import replace_name
from services.membership.personal_data.normalisation import birth_date_of
from services.membership.personal_data.vault import Vault
from services.membership.vocabulary.use_cases import check_words


def update_member(session: Session, member_id: UUID, changes: MemberPatch, vault: Vault) -> Member:
    """Set the fields provided in `changes`. None removes a value.

    Raises Duplicate if the new details match another member.
    """
    member = get_row(session, Member, member_id, lock=True)
    if member.status not in ("member", "left"):
        raise Conflict("The member has been erased or merged.")
    if changes.protected is False:
        member.check_visible()
    check_words(session, changes)
    check_personal_dates(changes)
    check_not_before(
        "paid_until", changes.paid_until or None, member.joined_on, "the member joined"
    )
    _check_birth_date(session, member, changes)
    for name, value in provided_fields(changes).items():
        if name in UPDATABLE_COLUMNS:
            setattr(member, name, value)
    if changes_personal_data(changes):
        stored = vault.decrypt(member.personal)
        personal = stored | personal_part(changes)
        if personal != stored:
            update_identity_indexes(session, vault, member.id, personal)
            replace_name(session, vault, member.id, personal["name"])
            member.personal = vault.encrypt(personal)
    return member


def changes_personal_data(changes: MemberPatch) -> bool:
    return not provided_fields(changes).keys().isdisjoint(PERSONAL_FIELDS)


def _check_birth_date(session: Session, member: Member, changes: MemberPatch) -> None:
    born = birth_date_of(changes.birth_date or None, changes.personal_number or None)
    if born is None:
        return
    query = select(func.min(PastMembership.joined_on)).where(PastMembership.member_id == member.id)
    if born > (session.scalar(query) or member.joined_on):
        field = "birth_date" if changes.birth_date else "personal_number"
        raise invalid(field, "The day is after the member joined.")
