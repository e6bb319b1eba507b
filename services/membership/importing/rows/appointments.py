"""Gives members the roles listed in an imported file, and reports roles that cannot be given.

A file only adds roles, and never ends one. Each role that the member lacks gets one finding. It is
either a warning that says why the role is not given, or a question, which the uploader answers for
all such roles at once: ADD the role, add it and INVITE the member to create a passkey, or SKIP it.
"""

import re
from collections.abc import Iterable
from dataclasses import replace
from datetime import date

from sqlalchemy import select

from infra.core.errors import Problem
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Node, Tree
from infra.security import context
from services.membership.importing.findings import SKIP, Finding, ask
from services.membership.importing.register_row import LOCAL_KINDS, RowRole, should_have_one_holder
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.member import Member
from services.membership.roles.held_roles import start_role
from services.membership.roles.holders import APPOINT_SCOPE
from services.membership.roles.models import HeldRole
from services.membership.roles.positions import single_role_of
from services.membership.roles.schemas import RoleRequest

ADD = "add"
INVITE = "invite"
ROLE_QUESTIONS = ("roles", "more_roles", "doubtful_roles")
NEW_ROLE_MONTHS = 6
"""The holder of an older role is a `veteran`, who may already have been trained for it."""


def start_roles(run: Run, row: WorkingRow) -> None:
    """Give the member the row's roles that they lack, and add a finding about each such role."""
    if not row.values.roles or row.status == "rejected" or row.member.has_code_name:
        return
    member = row.member
    earlier = run.session.scalars(select(HeldRole).filter_by(member_id=member.id)).all()
    for row_role in dict.fromkeys(row.values.roles):
        unit = _unit_of(run.tree, member, row_role)
        same_roles = _find_same_roles(run.tree, earlier, row_role, unit)
        if any(held_role.ended_on is None for held_role in same_roles):
            continue
        detail = f"{row_role.title or _name_of(row_role.role)}, {unit.name}"
        if cause := _find_obstacle(run, row, row_role, unit, same_roles):
            finding = Finding(cause, "roles", detail)
        else:
            question = ask(run.answers, _question(run, row_role, unit.code, detail, earlier))
            finding = _start(run, row, row_role, unit.code, question)
        row.findings.append(finding)
    if started_roles(row.findings):
        row.note_changes("roles")


def _find_same_roles(
    tree: Tree, held_roles: Iterable[HeldRole], row_role: RowRole, unit: Node
) -> list[HeldRole]:
    """Return those of the member's current and ended roles that the row's role may refer to."""
    # If the cell names no unit, it may mean a role that the member holds in a higher unit.
    units = (unit.code,) if row_role.unit or row_role.level else tree.path(unit.code)
    return [
        held_role
        for held_role in held_roles
        if held_role.unit in units and _has_same_role_and_title(held_role, row_role)
    ]


def _find_obstacle(
    run: Run, row: WorkingRow, row_role: RowRole, unit: Node, ended_roles: list[HeldRole]
) -> str | None:
    """Return the cause of the warning that says why the role cannot be given, or None if it can."""
    if row.member.status != "member":
        return "former_role"
    if row_role.level in LOCAL_KINDS and unit.kind not in LOCAL_KINDS:
        # The cell says "chair of the association", but the member belongs to none.
        return "role_without_unit"
    # An outdated file must not restore a role that has ended, so the row needs a later start.
    started_on = row.values.role_started_on or date.min
    if any(role.ended_on and started_on <= role.ended_on for role in ended_roles):
        return "role_ended"
    caller = context.current()
    # Only Samtal's own code runs without a unit, and it needs no rights.
    if caller.unit and not (APPOINT_SCOPE in caller.scopes and run.can_access(unit.code)):
        return "role_rights"
    return None


def started_roles(findings: Iterable[Finding]) -> set[str]:
    """Return the roles that a row with these findings starts, such as {"Chair, Lund"}.

    A stored preview has only its findings to show this, and applying it must start no other roles.
    """
    return {
        finding.detail
        for finding in findings
        if finding.cause in ROLE_QUESTIONS and finding.answer != SKIP
    }


def _unit_of(tree: Tree, member: Member, row_role: RowRole) -> Node:
    """Return the unit in which an imported role is held, by default the member's own unit."""
    if unit := tree.get(row_role.unit or ""):
        return unit
    path = map(tree.check_known, tree.path(member.unit))
    return next(
        (path_unit for path_unit in path if path_unit.kind == row_role.level),
        tree.check_known(member.unit),
    )


def _question(
    run: Run, row_role: RowRole, unit: str, detail: str, earlier: Iterable[HeldRole]
) -> Finding:
    """Return the question about a role. Its first choice, the default, is SKIP if ADD is risky."""
    if row_role.role in OFFICER_ROLES:
        holder = select(HeldRole.id).filter_by(unit=unit, role=row_role.role, ended_on=None)
        has_rival = should_have_one_holder(row_role.role, unit) and run.session.scalar(
            holder.limit(1)
        )
        if row_role.is_doubtful or has_rival:
            return Finding("doubtful_roles", "roles", detail, choices=[SKIP, ADD])
        # Somebody who is or was an officer may already have a passkey. They would then get the
        # role's permissions at once, without anybody inviting them.
        if any(held_role.role in OFFICER_ROLES for held_role in earlier):
            return Finding("more_roles", "roles", detail, choices=[SKIP, ADD])
    return Finding("roles", "roles", detail, choices=[ADD, INVITE, SKIP])


def _start(run: Run, row: WorkingRow, row_role: RowRole, unit: str, question: Finding) -> Finding:
    """Start the role unless it is skipped. Returns the question, or a warning if it's refused."""
    if question.answer == SKIP:
        return question
    is_invited = question.answer == INVITE
    since = row.values.role_started_on
    # The access service sends an invitation only for a role that has just started.
    day = clock.today() if is_invited else since or clock.today()
    request = RoleRequest(member_id=row.member.id, unit=unit, role=row_role.role, started_on=day)
    if row_role.title:
        request = _with_free_title(run, request, row_role)
    try:
        with run.session.begin_nested():
            start_role(
                run.session,
                run.tree,
                request,
                imported=not is_invited,  # The holder of an imported role gets no invitation.
                is_start_known=day == since,
                veteran=not since or clock.add_months(since, NEW_ROLE_MONTHS) < clock.today(),
            )
    except Problem:
        return Finding("role_refused", "roles", question.detail)
    return question


def _with_free_title(run: Run, request: RoleRequest, row_role: RowRole) -> RoleRequest:
    """Number the title if somebody in the unit already holds it: "Auditor", "Auditor 2", ..."""
    # `single_role` is the key of a position that only one member can hold, such as "party/auditor".
    query = select(HeldRole.single_role).filter_by(unit=request.unit, ended_on=None)
    taken = set(run.session.scalars(query))
    request = replace(request, title=row_role.title, sphere=row_role.sphere)
    number = 1
    while single_role_of(request) in taken:
        number += 1
        request = replace(request, title=f"{row_role.title} {number}")
    return request


def _name_of(role: str) -> str:
    return PROGRAMME.roles[role].name[PROGRAMME.language].capitalize()


def _has_same_role_and_title(held_role: HeldRole, row_role: RowRole) -> bool:
    """Compare the roles, ignoring a number that `_with_free_title` has added."""
    pattern = rf"{re.escape(row_role.title or '')}( \d+)?"
    has_title = re.fullmatch(pattern, held_role.title or "", re.IGNORECASE)
    return held_role.role == row_role.role and bool(has_title)
