"""Finds an applicant's own records in the register, as a member or as a prospect.

Only the confirmed e-mail address, or an earlier form's token, identifies an applicant. A name and a
birthday do not, because anybody can type a stranger's.
"""

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from services.membership.joining.applications.models import (
    Application,
    Details,
    blind_index_of_email,
    details_of,
)
from services.membership.joining.applications.schemas import KnownMember
from services.membership.joining.prospects.models import (
    InterestSubmission,
    Prospect,
    has_form_condition,
)
from services.membership.joining.prospects.queries import without_members
from services.membership.member_details.matches import blocks_registration
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import blind_index_of_first_name
from services.membership.member_details.same_person import is_same_sender, same_first_name_condition
from services.membership.member_details.vault import Vault


def find_member(
    session: Session, tree: Tree, vault: Vault, application: Application, visible_unit: str | None
) -> KnownMember | None:
    """Return the member who has the applicant's e-mail address and best matches their name.

    Only members in `visible_unit` are considered. None stands for the whole party.

    The result's `relation` is the first of these that fits somebody:

    - `member`: a current member with the same first name, so the applicant has already joined. A
      record that an officer in Lund entered does not count for an application to Malmö, because a
      fake record could otherwise stop a person from joining anywhere (`blocks_registration`).
    - `former_member`: a former member with the same first name.
    - `same_address`: anybody else with the e-mail address, such as a relative.
    """
    details = details_of(vault, application)
    query = select(Member).where(Member.email_index == blind_index_of_email(vault, details))
    members = [
        member
        for member in session.scalars(query.order_by(Member.id))
        if visible_unit is None or tree.within(member.unit, visible_unit)
    ]
    own = [member for member in members if is_same_sender(details, vault.decrypt(member.personal))]
    for member in own:
        is_current = member.status == "member"
        if is_current and blocks_registration(tree, member, application.unit, visible_unit):
            return KnownMember(member_id=member.id, relation="member")
    for member in own:
        if member.status == "left":
            return KnownMember(member_id=member.id, relation="former_member")
    for member in members:
        if member.status in ("member", "left"):
            return KnownMember(member_id=member.id, relation="same_address")
    return None


def find_member_for_registrar(
    session: Session, tree: Tree, vault: Vault, application: Application, visible_unit: str | None
) -> KnownMember | None:
    """Like `find_member`, but also look for the applicant's personal number.

    If another record than the applicant's own has the number, the result is that record, as
    `same_number`. Anybody can type a stranger's number, so never tell the applicant about it.
    """
    known = find_member(session, tree, vault, application, visible_unit)
    number = details_of(vault, application).get("personal_number")
    if not number:
        return known
    own_id = known.member_id if known and known.relation != "same_address" else None
    query = select(Member).where(
        Member.personal_number_index == vault.index("personal_number", number),
        Member.status != "merged",
    )
    for member in session.scalars(query.order_by(Member.id)):
        is_other = member.id != own_id
        if is_other and blocks_registration(tree, member, application.unit, visible_unit):
            return KnownMember(member_id=member.id, relation="same_number")
    return known


def lock_own_prospects(session: Session, vault: Vault, details: Details) -> list[Prospect]:
    """Lock and return the prospect records that describe the applicant, earliest first.

    A prospect matches by e-mail address and first name. But Eva may have left only her phone number
    in the interest form. Her browser then sends that form's token when she joins, and the token
    takes the place of the e-mail address.
    """
    email_index = blind_index_of_email(vault, details)
    candidate_condition = Prospect.email_index == email_index
    if details["interest_token"]:
        candidate_condition |= _only_source_condition(bytes.fromhex(details["interest_token"]))
    name_condition = same_first_name_condition(
        Prospect, blind_index_of_first_name(vault, details["name"])
    )
    query = select(Prospect).where(
        candidate_condition, name_condition, Prospect.personal.is_not(None)
    )
    prospects = session.scalars(query.order_by(Prospect.id).with_for_update()).all()
    # Clients choose prospects' ids, so leave out any prospect that has a member's id.
    own_ids = without_members(session, [prospect.id for prospect in prospects])
    own = (prospect for prospect in prospects if prospect.id in own_ids)
    return sorted(own, key=lambda prospect: (prospect.registered_on, prospect.consent_at))


def _only_source_condition(token_digest: bytes) -> ColumnElement[bool]:
    """SQL condition: the interest form with this token is all that has registered the prospect.

    It is not enough that the form belongs to the prospect. Bo could send a form with Eva's details,
    which would be added to her record, and then use his token to take that record over.
    """
    same_token_condition = InterestSubmission.digest == token_digest
    prospect_of_form = select(InterestSubmission.prospect_id).where(same_token_condition)
    other_forms_condition = has_form_condition(~same_token_condition)
    # `confirmed` means that an officer or a petition signature has also registered the person.
    return Prospect.id.in_(prospect_of_form) & ~other_forms_condition & ~Prospect.confirmed
