"""Replaces the record of a member whose identity is protected with one that has only a code name.

No events are published about the new record, so statistics keep counting the member under the old
id, and do not show a departure or a new member.
"""

import secrets
from dataclasses import dataclass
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
from infra.validation.fields import UnitCode
from infra.validation.partial_dates import first_day
from services.membership.member_details.audit_log import AuditEntry, record
from services.membership.member_details.events import MemberTransferred
from services.membership.member_details.identities import caller_unit, index_names
from services.membership.member_details.member import Member, Transfer
from services.membership.member_details.officer_names import erase_officer_names
from services.membership.member_details.schemas import MemberRequest, personal_part
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_records
from services.membership.register.duplicates import merged_ids_of
from services.membership.register.memberships import end_roles_and_mentorships
from services.membership.roles.holders import APPOINT_SCOPE, HELD_CONDITION, check_may_change
from services.membership.roles.models import HeldRole

CODE_NAMES = TEXTS["code_names"]


@dataclass(frozen=True, kw_only=True)
class CodeNameResponse:
    """The record that replaces a pseudonymised member's. Its link to the old one is not stored."""

    id: UUID
    code_name: str
    unit: UnitCode


def pseudonymise(session: Session, tree: Tree, vault: Vault, member: Member) -> CodeNameResponse:
    """Pseudonymise a current member: erase them, and add a record with a code name.

    The caller takes the same locks as for `erase_member`. The audit entry names neither record.
    """
    if member.status != "member":
        raise Conflict(
            "not_current_member",
            "Only a current member can be pseudonymised. Erase a former member instead.",
        )
    member.check_no_code_name()
    check_may_change(session, member, moves_roles=True)
    ids = merged_ids_of(session, member.id)
    top = caller_unit()
    _check_oversees(session, tree, ids)
    erase_officer_names(session, ids)
    end_roles_and_mentorships(session, member.id, clock.today())
    branch = _count_in_branch(session, tree, member)
    erase_records(session, vault, member, lambda unit: top is None or tree.within(unit, top))
    # The erased records must not point to the branch.
    session.execute(update(Member).where(Member.id.in_(ids)).values(unit=ROOT, identified_by=None))
    record(session, "member_pseudonymised", branch, [None])
    year = str(member.joined_on.year) if member.joined else None
    return _add_code_name(session, vault, branch, year)


def _check_oversees(session: Session, tree: Tree, ids: list[UUID]) -> None:
    """Raise Forbidden if the member was recently an officer and the caller does not oversee them.

    Pseudonymising removes an officer's name from the logs, so only a chair above them may do it.
    """
    request = context.current()
    if request.unit is None:
        return
    held = select(HeldRole.unit, HeldRole.role).where(HELD_CONDITION, HeldRole.member_id.in_(ids))
    recent = select(AuditEntry.unit, AuditEntry.role).where(
        AuditEntry.member_id.in_(ids),
        AuditEntry.role.is_not(None),
        AuditEntry.at > clock.now() - RETENTION.officer_names,
    )
    may_decide = APPOINT_SCOPE in request.scopes and request.caller not in set(map(str, ids))
    for unit, role in (*session.execute(held), *session.execute(recent)):
        is_peer = role in LEADERS and unit == request.unit != ROOT
        if is_peer or not (may_decide and tree.within(unit, request.unit)):
            raise Forbidden(
                "The member was an officer in the last year. Ask the chair above them.",
                code="member_was_officer",
            )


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
        # No `republish_if_outdated`: its `member_joined` would link the member to the code name.
        outbox.append(session, MemberTransferred(**move, revision=member.revision))
    return branch


def _add_code_name(
    session: Session, vault: Vault, branch: str, year: str | None
) -> CodeNameResponse:
    word = secrets.choice(CODE_NAMES["words"])
    name = f"{CODE_NAMES['prefix']} {word} {secrets.randbelow(9000) + 1000}"
    request = MemberRequest(name=name, unit=branch, joined_on=year, source="import")
    member = Member(
        id=uuid4(),  # `new_id` would tell when the record was made.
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
    return CodeNameResponse(id=member.id, code_name=name, unit=branch)
