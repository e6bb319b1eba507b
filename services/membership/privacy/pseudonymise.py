"""Replaces the record of a member whose identity is protected with one that has only a code name.

The old record is erased, and nothing links it to the new one. Pseudonymising publishes neither a
departure for the old record nor a new membership for the new one, so statistics keep counting the
member under the old id. Events name the new record only later, for example when it leaves.
"""

import secrets
from collections.abc import Container
from dataclasses import dataclass, field
from functools import partial
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden
from infra.domain.organisation.roles import LEADERS
from infra.events import outbox
from infra.localisation import clock
from infra.localisation.texts import TEXTS
from infra.programme.retention import RETENTION
from infra.programme.tree import ROOT, Tree
from infra.security import context
from infra.validation.fields import NewId, UnitCode
from infra.validation.partial_dates import first_day
from services.membership.member_details.audit_log import record
from services.membership.member_details.events import MemberTransferred
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.name_index import index_names
from services.membership.member_details.officer_names import erase_officer_names, list_role_entries
from services.membership.member_details.request_details import personal_part
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_records
from services.membership.register.departures import end_roles_and_mentorships
from services.membership.roles.holders import APPOINT_SCOPE, HELD_CONDITION, check_may_change
from services.membership.roles.models import HeldRole

CODE_NAMES = TEXTS["code_names"]


@dataclass(frozen=True, kw_only=True)
class PseudonymiseRequest:
    """`id` is a random id, by which a repeated request is recognised. It is not stored."""

    id: NewId = field(default_factory=uuid4)


@dataclass(frozen=True, kw_only=True)
class CodeNameResponse:
    """The record that replaces a pseudonymised member's. Its link to the old one is not stored."""

    id: UUID
    code_name: str
    unit: UnitCode


def derive_record_id(vault: Vault, member_id: UUID, request: PseudonymiseRequest) -> UUID:
    """Return the id for the new record, which only a repetition of the request leads to again."""
    digest = vault.digest("pseudonymise", {"member_id": member_id, "id": request.id})
    return UUID(bytes=digest[:16], version=4)


def describe_code_name(vault: Vault, member: Member) -> CodeNameResponse:
    name = vault.decrypt(member.personal)["name"]
    return CodeNameResponse(id=member.id, code_name=name, unit=member.joined_unit)


def pseudonymise(
    session: Session,
    tree: Tree,
    vault: Vault,
    member: Member,
    record_id: UUID | None = None,
    spared: Container[str] = (),
) -> CodeNameResponse:
    """Pseudonymise a current member: erase them, and add a record with a code name.

    The caller takes the same locks as for `erase_member`. The audit entry names neither record.
    """
    if member.status != "member":
        raise Conflict(
            "not_current_member",
            "Only a current member can be pseudonymised. Erase a former member instead.",
        )
    member.check_no_code_name()
    # `moves_roles` turns off the exception that lets officers change their own record.
    check_may_change(session, member, moves_roles=True)
    ids = merged_ids_of(session, member.id)
    _check_oversees(session, tree, ids)
    erase_officer_names(session, ids)
    end_roles_and_mentorships(session, member.id, clock.today())
    branch = _count_in_branch(session, tree, member)
    erase_records(session, vault, member, partial(_is_in_callers_units, tree), spared)
    # Move the erased records out of the branch, so that its officers cannot read them any more.
    session.execute(update(Member).where(Member.id.in_(ids)).values(unit=ROOT, identified_by=None))
    record(session, "member_pseudonymised", branch, [None])
    year = str(member.joined_on.year) if member.joined else None
    # `new_id` would tell when the record was made.
    return _add_code_name(session, vault, record_id or uuid4(), branch, year)


def _is_in_callers_units(tree: Tree, unit: str) -> bool:
    own_unit = caller_unit()
    return own_unit is None or tree.within(unit, own_unit)


def _check_oversees(session: Session, tree: Tree, ids: list[UUID]) -> None:
    """Raise Forbidden if the member was recently an officer and the caller does not oversee them.

    Pseudonymising removes an officer's name from the logs, so it could hide who did something.
    For example, Malmö's chair may pseudonymise Malmö's treasurer, but Malmö's vice chair needs the
    district's chair. No officer may pseudonymise themselves.
    """
    request = context.current()
    if request.unit is None:  # A job or a command, which has no token.
        return
    held = select(HeldRole.unit, HeldRole.role).where(HELD_CONDITION, HeldRole.member_id.in_(ids))
    cutoff = clock.now() - RETENTION.officer_names
    entries = list_role_entries(session, ids)
    recent = [(entry.unit, entry.role) for entry in entries if entry.at > cutoff]
    is_self = request.caller in {str(member_id) for member_id in ids}
    may_decide = APPOINT_SCOPE in request.scopes and not is_self
    for role_unit, role in (*session.execute(held), *recent):
        if not may_decide or not _is_above(tree, request.unit, role_unit, role):
            raise Forbidden(
                "The member was an officer in the last year. Ask the chair above them.",
                code="member_was_officer",
            )


def _is_above(tree: Tree, chair_unit: str, role_unit: str, role: str | None) -> bool:
    """Return whether a chair of `chair_unit` is above somebody who has `role` in `role_unit`."""
    if role in LEADERS and role_unit == chair_unit:
        # A unit's chairs are equals. The party's chairs have nobody above, and oversee each other.
        return chair_unit == ROOT
    return tree.within(role_unit, chair_unit)


def _count_in_branch(session: Session, tree: Tree, member: Member) -> str:
    """Record a transfer from the member's association or club to its branch; return the branch.

    The smaller unit would reveal where the member lives or works. `member.unit` is unchanged.
    """
    branch = tree.branch_of(member.unit) or member.unit
    if branch != member.unit:
        move: dict[str, Any] = {
            "member_id": member.id,
            "from_unit": member.unit,
            "to_unit": branch,
            "on": clock.today(),
        }
        session.add(Transfer(**move))
        # An ordinary transfer may first publish the member's history again. This one must not,
        # because that `member_joined` would link the member to the code name.
        outbox.append(session, MemberTransferred(**move, revision=member.event_revision))
    return branch


def _add_code_name(
    session: Session, vault: Vault, record_id: UUID, branch: str, year: str | None
) -> CodeNameResponse:
    """Add the new record. It has only the branch and the year of joining.

    Its source and its time of confirmation are made up, as the real ones could identify the member.
    """
    word = secrets.choice(CODE_NAMES["words"])
    name = f"{CODE_NAMES['prefix']} {word} {secrets.randbelow(9000) + 1000}"
    request = MemberRequest(name=name, unit=branch, joined_on=year, source="import")
    member = Member(
        id=record_id,
        has_code_name=True,
        status="member",
        unit=branch,
        joined_unit=branch,
        joined=year,
        source=request.source,
        confirmed_at=clock.start_of(first_day(year or str(clock.today().year))),
        interests=[],
        competences=[],
        personal=vault.encrypt(personal_part(request)),
    )
    session.add(member)
    session.flush()
    index_names(session, vault, {member.id: name})
    return describe_code_name(vault, member)
