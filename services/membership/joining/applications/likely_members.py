"""Finds the members who resemble an applicant, and may be the same person.

For example, Eva Berg joins with a new e-mail address, and the register has an Eva Maria Berg with
the same birth date. Anybody can type a stranger's name and birthday, so such a likely match never
identifies the applicant. It is only shown to a registrar, as a possible duplicate.

Names are encrypted, so SQL first narrows the members down by the blind indexes of their names'
words. `_compare` then judges the decrypted details of those few.
"""

from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.programme.tree import ROOT, Tree
from infra.validation.partial_dates import includes
from services.membership.joining.applications.models import Application, Details, details_of
from services.membership.joining.applications.schemas import Reason
from services.membership.member_details.birth_dates import birth_date_of
from services.membership.member_details.identities import MAX_SHARING, caller_unit
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import LONG_PREFIX, NameWord
from services.membership.member_details.name_words import typed_words, words_of_name
from services.membership.member_details.postal_codes import normalise_postal_code
from services.membership.member_details.same_person import is_part_of_name
from services.membership.member_details.vault import PersonalData, Vault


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
    is_namesake = is_part_of_name(applicants_name, members_name) or is_part_of_name(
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
