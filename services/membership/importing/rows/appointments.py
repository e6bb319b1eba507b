"""Gives members the roles listed in an imported file, and reports roles that cannot be given."""

import re
from collections.abc import Iterable
from dataclasses import replace
from datetime import date
from itertools import count

from sqlalchemy import select

from infra.core.errors import Problem
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Node, Tree
from infra.security import context
from services.membership.importing.findings import SKIP, Finding, ask
from services.membership.importing.register_row import LOCAL_KINDS, RowRole, is_for_one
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


def start_roles(run: Run, row: WorkingRow) -> None:
    """Give the member the row's roles that they lack, and add a finding about each such role."""
    if not row.values.roles or row.status == "rejected" or row.member.has_code_name:
        return
    member = row.member
    caller = context.current()
    earlier = run.session.scalars(select(HeldRole).filter_by(member_id=member.id)).all()
    for row_role in dict.fromkeys(row.values.roles):
        unit = _unit_of(run.tree, member, row_role)
        # If the cell names no unit, it may mean a role that the member holds in a higher unit.
        units = (unit.code,) if row_role.unit or row_role.level else run.tree.path(unit.code)
        ends = [
            held_role.ended_on
            for held_role in earlier
            if held_role.unit in units and _is_it(held_role, row_role)
        ]
        is_still_held = None in ends
        if is_still_held:
            continue
        detail = f"{row_role.title or _name_of(row_role.role)}, {unit.name}"
        if member.status != "member":
            finding = Finding("former_role", "roles", detail)
        elif row_role.level in LOCAL_KINDS and unit.kind not in LOCAL_KINDS:
            finding = Finding("role_without_unit", "roles", detail)
        # An outdated file must not restore a role that has ended.
        elif ends and (row.values.role_started_on or date.min) <= max(filter(None, ends)):
            finding = Finding("role_ended", "roles", detail)
        elif caller.unit and not (APPOINT_SCOPE in caller.scopes and run.can_access(unit.code)):
            finding = Finding("role_rights", "roles", detail)
        else:
            question = ask(run.answers, _question(run, row_role, unit.code, detail, earlier))
            finding = _start(run, row, row_role, unit.code, question)
        row.findings.append(finding)
    if started_roles(row.findings):
        row.note_changes("roles")


def started_roles(findings: Iterable[Finding]) -> set[str]:
    """Return the description of each role that a row with these findings starts."""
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
    if row_role.role in OFFICER_ROLES:
        holder = select(HeldRole.id).filter_by(unit=unit, role=row_role.role, ended_on=None)
        has_rival = is_for_one(row_role.role, unit) and run.session.scalar(holder.limit(1))
        if row_role.is_doubtful or has_rival:
            return Finding("doubtful_roles", "roles", detail, choices=[SKIP, ADD])
        # An existing passkey would get the role's permissions at once, without an invitation.
        if any(held_role.role in OFFICER_ROLES for held_role in earlier):
            return Finding("more_roles", "roles", detail, choices=[SKIP, ADD])
    return Finding("roles", "roles", detail, choices=[ADD, INVITE, SKIP])


def _start(run: Run, row: WorkingRow, row_role: RowRole, unit: str, question: Finding) -> Finding:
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
                imported=not is_invited,
                is_start_known=day == since,
                veteran=not since or clock.add_months(since, NEW_ROLE_MONTHS) < clock.today(),
            )
    except Problem:
        return Finding("role_refused", "roles", question.detail)
    return question


def _with_free_title(run: Run, request: RoleRequest, row_role: RowRole) -> RoleRequest:
    """Add a number to the role's title if somebody in the unit already holds that title."""
    query = select(HeldRole.single_role).filter_by(unit=request.unit, ended_on=None)
    taken = set(run.session.scalars(query))
    titles = (row_role.title if n == 1 else f"{row_role.title} {n}" for n in count(1))
    requests = (replace(request, title=title, sphere=row_role.sphere) for title in titles)
    return next(
        titled_request for titled_request in requests if single_role_of(titled_request) not in taken
    )


def _name_of(role: str) -> str:
    return PROGRAMME.roles[role].name[PROGRAMME.language].capitalize()


def _is_it(held_role: HeldRole, row_role: RowRole) -> bool:
    pattern = rf"{re.escape(row_role.title or '')}( \d+)?"
    has_title = re.fullmatch(pattern, held_role.title or "", re.IGNORECASE)
    return held_role.role == row_role.role and bool(has_title)
