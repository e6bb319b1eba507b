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

    The result's `relation` is the first of these that fits somebody:

    - `member`: a current member with the same name, so the applicant has already joined. A record
      that an officer in Lund entered does not count for an application to Malmö, because a fake
      record could otherwise stop a person from joining anywhere (`blocks_registration`).
    - `former_member`: a former member with the same name.
    - `same_address`: anybody else with the e-mail address, such as a relative.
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
        is_current = member.status == "member"
        if is_current and blocks_registration(tree, member, application.unit, visible_unit):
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

    A prospect matches by e-mail address. But Eva may have left only her phone number in the
    interest form. Her browser then sends that form's token when she joins, so a prospect also
    matches by the token together with the first name.
    """
    email_index = blind_index_of_email(vault, details)
    candidate_condition = Prospect.email_index == email_index
    if details["interest_token"]:
        candidate_condition |= _only_source_condition(bytes.fromhex(details["interest_token"]))
    query = select(Prospect).where(candidate_condition, Prospect.personal.is_not(None))
    candidates = session.scalars(query.order_by(Prospect.id).with_for_update()).all()
    prospects = [
        prospect
        for prospect in candidates
        if prospect.email_index == email_index
        or _have_same_first_name(_name(vault, prospect.personal), details["name"])
    ]
    # Clients choose prospects' ids, so leave out any prospect that has a member's id.
    own_ids = without_members(session, [prospect.id for prospect in prospects])
    own = (prospect for prospect in prospects if prospect.id in own_ids)
    return sorted(own, key=lambda prospect: (prospect.registered_on, prospect.consent_at))


def _only_source_condition(token_digest: bytes) -> ColumnElement[bool]:
    """SQL condition: the interest form with this token is all that has registered the prospect.

    It is not enough that the form belongs to the prospect. Bo could send a form with Eva's details,
    which would be added to her record, and then use his token to take that record over.
    """
    same_token_condition = InterestToken.digest == token_digest
    prospect_of_form = select(InterestToken.prospect_id).where(same_token_condition)
    other_forms_condition = exists().where(
        InterestToken.prospect_id == Prospect.id, ~same_token_condition
    )
    # `confirmed` means that an officer or a petition signature has also registered the person.
    return Prospect.id.in_(prospect_of_form) & ~other_forms_condition & ~Prospect.confirmed


def _have_same_first_name(name: str, other_name: str) -> bool:
    return fold_name(name).split()[:1] == fold_name(other_name).split()[:1]


def find_likely_members(
    session: Session, tree: Tree, vault: Vault, application: Application
) -> dict[UUID, list[Reason]]:
    """Return the ids of the members in the caller's units who may be the applicant, and why."""
    unit = caller_unit() or ROOT
    likely = find_similar_names(session, tree, vault, application, unit)
    if phone := details_of(vault, application)["phone"]:
        sharing = _members_of(tree, unit).where(Member.phone_index == vault.index("phone", phone))
        members = session.scalars(sharing.limit(MAX_SHARING + 1)).all()
        # A number that more members share is probably an office's, and identifies nobody.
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
    with_one_word = select(NameWord.member_id).where(NameWord.blind_index.in_(blind_indexes))
    with_two_words = with_one_word.group_by(NameWord.member_id).having(func.count() > 1)
    in_branch_condition = subtree_condition(Member.unit, tree, branch)
    return Member.id.in_(with_one_word) & (in_branch_condition | Member.id.in_(with_two_words))


def _compare(details: Details, known: PersonalData, *, is_in_branch: bool) -> list[Reason]:
    """Return the reasons to think that the applicant is the member whose data is `known`."""
    # `born` is a full date, a month or a year, or None if unknown.
    born = birth_date_of(known.get("birth_date"), known.get("personal_number"))
    # A birth date that contradicts the applicant's rules the member out. An unknown one never does.
    if not includes(born, details["birth_date"]):
        return []
    applicants_name = details["name"]
    members_name = known["name"]
    is_namesake = _is_part_of(applicants_name, members_name) or _is_part_of(
        members_name, applicants_name
    )
    reasons: list[Reason] = []
    if isinstance(born, date):
        # With the same full birth date, one shared name is enough, since people change surnames.
        if words_of_name(applicants_name) & words_of_name(members_name):
            reasons.append("name_and_birth_date")
    elif born and is_namesake:  # Only the month or year is known, so the whole name must fit.
        reasons.append("name_and_birth_date")
    if is_namesake and _has_same_street_or_postal_code(details, known):
        reasons.append("name_and_address")
    if is_namesake and is_in_branch:
        reasons.append("name_and_branch")
    return reasons


def _has_same_street_or_postal_code(details: Details, known: PersonalData) -> bool:
    street = typed_words(details["street"] or "")
    if street and street == typed_words(known.get("street") or ""):
        return True
    postal_code = _compact(details["postal_code"])
    return bool(postal_code) and postal_code == _compact(known.get("postal_code"))


def _compact(postal_code: str | None) -> str:
    return normalise_postal_code(postal_code or "").replace(" ", "")


def _is_part_of(name: str, full_name: str) -> bool:
    """Return whether `name` has at least two words, and all of them occur in `full_name`.

    For example, "Annakarin Berg" is part of "Anna-Karin Maria Berg". `typed_words` only splits a
    text into words, whereas `words_of_name` adds other spellings, such as without the hyphen.
    """
    words = typed_words(name)
    return len(words) > 1 and words <= words_of_name(full_name)


def _name(vault: Vault, personal: bytes | None) -> str:
    return vault.decrypt(personal or b"").get("name") or ""
