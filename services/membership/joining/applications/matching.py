"""Finds an applicant's existing records in the register.

Only the confirmed e-mail address, or an earlier form's token, identifies an applicant. Anybody can
type a stranger's name and birthday, so those only make a likely match, for the duplicates list.
"""

from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, Select, exists, func, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.programme.tree import ROOT, Tree
from infra.validation.partial_dates import includes
from services.membership.joining.applications.models import (
    Application,
    Details,
    blind_index_of_email,
    details_of,
)
from services.membership.joining.applications.schemas import KnownMember, Reason
from services.membership.joining.prospects.models import InterestToken, Prospect
from services.membership.joining.prospects.queries import without_members
from services.membership.member_details.formats import (
    birth_date_of,
    fold_name,
    typed_words,
    words_of_name,
)
from services.membership.member_details.identities import (
    LONG_PREFIX,
    MAX_SHARING,
    NameWord,
    blocks_registration,
    caller_unit,
)
from services.membership.member_details.member import Member
from services.membership.member_details.postal_codes import normalise_postal_code
from services.membership.member_details.vault import PersonalData, Vault


def find_member(
    session: Session, tree: Tree, vault: Vault, application: Application, visible_unit: str | None
) -> KnownMember | None:
    """Return the member who has the applicant's e-mail address and best matches their name.

    Only members in `visible_unit` are considered. None stands for the whole party.

    The result's `relation` is never `member` for a record entered by an unrelated unit's officer,
    because a fake record could otherwise stop the applicant from joining.
    """
    details = details_of(vault, application)
    query = select(Member).where(Member.email_index == blind_index_of_email(vault, details))
    members = [
        member
        for member in session.scalars(query.order_by(Member.id))
        if visible_unit is None or tree.within(member.unit, visible_unit)
    ]
    name = fold_name(details["name"])
    namesakes = [member for member in members if fold_name(_name(vault, member.personal)) == name]
    for member in namesakes:
        if member.status == "member" and blocks_registration(
            tree, member, application.unit, visible_unit
        ):
            return KnownMember(member_id=member.id, relation="member")
    for member in namesakes:
        if member.status == "left":
            return KnownMember(member_id=member.id, relation="former_member")
    for member in members:
        if member.status in ("member", "left"):
            return KnownMember(member_id=member.id, relation="same_address")
    return None


def lock_own_prospects(session: Session, vault: Vault, details: Details) -> list[Prospect]:
    """Lock and return the prospect records that describe the applicant, earliest first.

    A record matches by e-mail address. It also matches if it has the applicant's first name and the
    applicant holds the token of the interest form that created it. That form must be the record's
    only source, because anybody who knows a prospect's details can add a form to their record.
    """
    email_index = blind_index_of_email(vault, details)
    same_email_condition = Prospect.email_index == email_index
    if token := details["interest_token"]:
        same_token_condition = InterestToken.digest == bytes.fromhex(token)
        sent = select(InterestToken.prospect_id).where(same_token_condition)
        other_tokens_condition = exists().where(
            InterestToken.prospect_id == Prospect.id, ~same_token_condition
        )
        same_email_condition |= (
            Prospect.id.in_(sent) & ~other_tokens_condition & ~Prospect.confirmed
        )
    query = (
        select(Prospect)
        .where(same_email_condition, Prospect.personal.is_not(None))
        .order_by(Prospect.id)
    )
    first_name = fold_name(details["name"]).split()[:1]
    prospects = [
        prospect
        for prospect in session.scalars(query.with_for_update()).all()
        if prospect.email_index == email_index
        or fold_name(_name(vault, prospect.personal)).split()[:1] == first_name
    ]
    own_ids = without_members(session, [prospect.id for prospect in prospects])
    own = (prospect for prospect in prospects if prospect.id in own_ids)
    return sorted(own, key=lambda prospect: (prospect.registered_on, prospect.consent_at))


def find_likely_members(
    session: Session, tree: Tree, vault: Vault, application: Application
) -> dict[UUID, list[Reason]]:
    """Return the ids of the members in the caller's units who may be the applicant, and why."""
    unit = caller_unit() or ROOT
    likely = find_similar_names(session, tree, vault, application, unit)
    if phone := details_of(vault, application)["phone"]:
        sharing = _members_of(tree, unit).where(Member.phone_index == vault.index("phone", phone))
        members = session.scalars(sharing.limit(MAX_SHARING + 1)).all()
        if len(members) <= MAX_SHARING:
            for member in members:
                likely.setdefault(member.id, []).append("phone")
    return likely


def find_similar_names(
    session: Session, tree: Tree, vault: Vault, application: Application, unit: str
) -> dict[UUID, list[Reason]]:
    """Return the ids of the members in `unit` whose name and one more detail fit the applicant."""
    details = details_of(vault, application)
    branch = tree.branch_of(application.unit) or application.unit
    named = _members_of(tree, unit).where(
        _shared_name_condition(tree, vault, details["name"], branch)
    )
    likely = {}
    for member in session.scalars(named):
        is_in_branch = tree.within(member.unit, branch)
        if reasons := _compare(details, vault.decrypt(member.personal), is_in_branch=is_in_branch):
            likely[member.id] = reasons
    return likely


def _members_of(tree: Tree, unit: str) -> Select[Member]:
    """Select the present and former members in a unit and below, except pseudonymised members."""
    return select(Member).where(
        Member.status.in_(("member", "left")),
        ~Member.has_code_name,
        subtree_condition(Member.unit, tree, unit),
    )


def _shared_name_condition(tree: Tree, vault: Vault, name: str, branch: str) -> ColumnElement[bool]:
    """SQL condition: a word in the member's name has the same first letters as a word in `name`.

    Members outside `branch` need two such words. This keeps the number of members to decrypt small.
    """
    blind_indexes = {vault.index("name_word", word[:LONG_PREFIX]) for word in words_of_name(name)}
    one = select(NameWord.member_id).where(NameWord.blind_index.in_(blind_indexes))
    two = one.group_by(NameWord.member_id).having(func.count() > 1)
    return Member.id.in_(one) & (subtree_condition(Member.unit, tree, branch) | Member.id.in_(two))


def _compare(details: Details, known: PersonalData, *, is_in_branch: bool) -> list[Reason]:
    """Return the reasons to think that the applicant is the member whose data is `known`.

    If the full birth dates are equal, one shared name is enough, since people change surnames.
    """
    born = birth_date_of(known.get("birth_date"), known.get("personal_number"))
    if not includes(born, details["birth_date"]):
        return []
    typed = details["name"]
    stored = known["name"]
    is_namesake = _is_part_of(typed, stored) or _is_part_of(stored, typed)
    shares_word = words_of_name(typed) & words_of_name(stored)
    street = typed_words(details["street"] or "")
    postal_code = _compact(details["postal_code"])
    is_neighbour = (street and street == typed_words(known.get("street") or "")) or (
        postal_code and postal_code == _compact(known.get("postal_code"))
    )
    evidence: dict[Reason, object] = {
        "name_and_birth_date": shares_word if isinstance(born, date) else born and is_namesake,
        "name_and_address": is_namesake and is_neighbour,
        "name_and_branch": is_namesake and is_in_branch,
    }
    return [reason for reason, holds in evidence.items() if holds]


def _compact(postal_code: str | None) -> str:
    return normalise_postal_code(postal_code or "").replace(" ", "")


def _is_part_of(name: str, full_name: str) -> bool:
    """Return whether `name` has at least two words, and all of them occur in `full_name`."""
    words = typed_words(name)
    return len(words) > 1 and words <= words_of_name(full_name)


def _name(vault: Vault, personal: bytes | None) -> str:
    return vault.decrypt(personal or b"").get("name") or ""
