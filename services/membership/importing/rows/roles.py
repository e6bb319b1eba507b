"""Gives members the roles listed in an imported file, and reports roles that cannot be given."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date
from itertools import count

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.core.errors import Problem
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.security import context
from services.membership.importing.files.findings import SKIP, Finding, ask
from services.membership.importing.files.places import LOCAL_KINDS
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.rows.schemas import RegisterRow, RowRole, is_for_one
from services.membership.member_details.member import Member
from services.membership.roles.held_roles import RoleRequest, single_role_of, start_role
from services.membership.roles.holders import APPOINT_SCOPE
from services.membership.roles.models import HeldRole

ADD, INVITE = "add", "invite"
ROLE_QUESTIONS = ("roles", "more_roles", "doubtful_roles")
NEW_ROLE_MONTHS = 6


@dataclass(frozen=True)
class RowRoles:
    session: Session
    tree: Tree
    can_access: Callable[[str], bool]
    answers: Mapping[str, str]

    def start(self, member: Member, row: RegisterRow) -> Iterator[Finding]:
        """Give the member the row's roles that they lack, and yield import notes on those roles."""
        query = select(HeldRole).where(HeldRole.member_id == member.id)
        earlier = self.session.scalars(query).all()
        for row_role in dict.fromkeys(row.roles or ()):
            unit = self._unit_of(member, row_role)
            # If the cell names no unit, it may mean a role that the member holds in a higher unit.
            units = self.tree.path(unit) if not (row_role.unit or row_role.level) else (unit,)
            ends = [
                each.ended_on for each in earlier if each.unit in units and _is_it(each, row_role)
            ]
            is_still_held = None in ends
            if is_still_held:
                continue
            detail = (
                f"{row_role.title or _name_of(row_role.role)}, {self.tree.check_known(unit).name}"
            )
            caller = context.current()
            if member.status != "member":
                yield Finding("former_role", "roles", detail)
            elif (
                row_role.level in LOCAL_KINDS
                and self.tree.check_known(unit).kind not in LOCAL_KINDS
            ):
                yield Finding("role_without_unit", "roles", detail)
            # An outdated file must not restore a role that has ended.
            elif ends and not _starts_after(row, max(filter(None, ends))):
                yield Finding("role_ended", "roles", detail)
            elif caller.unit and not (APPOINT_SCOPE in caller.scopes and self.can_access(unit)):
                yield Finding("role_rights", "roles", detail)
            else:
                may_have_passkey = any(each.role in OFFICER_ROLES for each in earlier)
                question = self._ask(row_role, unit, detail, may_have_passkey=may_have_passkey)
                yield self._start(member, row, row_role, unit, question)

    def _unit_of(self, member: Member, row_role: RowRole) -> str:
        """Return the unit in which an imported role is held, by default the member's own unit."""
        if row_role.unit and self.tree.get(row_role.unit):
            return row_role.unit
        path = self.tree.path(member.unit)
        return next(
            (c for c in path if self.tree.check_known(c).kind == row_role.level), member.unit
        )

    def _ask(self, row_role: RowRole, unit: str, detail: str, *, may_have_passkey: bool) -> Finding:
        is_held = exists().where(
            HeldRole.unit == unit, HeldRole.role == row_role.role, HeldRole.ended_on.is_(None)
        )
        has_rival = is_for_one(row_role.role, unit) and self.session.scalar(select(is_held))
        if row_role.role in OFFICER_ROLES and (row_role.is_doubtful or has_rival):
            question = Finding("doubtful_roles", "roles", detail, choices=[SKIP, ADD])
        elif row_role.role in OFFICER_ROLES and may_have_passkey:
            # An existing passkey would get the role's permissions at once, without an invitation.
            question = Finding("more_roles", "roles", detail, choices=[SKIP, ADD])
        else:
            question = Finding("roles", "roles", detail, choices=[ADD, INVITE, SKIP])
        return ask(self.answers, question)

    def _start(
        self, member: Member, row: RegisterRow, row_role: RowRole, unit: str, question: Finding
    ) -> Finding:
        if question.answer == SKIP:
            return question
        is_invited = question.answer == INVITE
        # The access service sends an invitation only for a role that has just started.
        day = clock.today() if is_invited else row.role_started_on or clock.today()
        request = RoleRequest(member_id=member.id, unit=unit, role=row_role.role, started_on=day)
        if row_role.title:
            request = self._with_free_title(request, row_role.title)
        since = row.role_started_on
        try:
            with self.session.begin_nested():
                start_role(
                    self.session,
                    self.tree,
                    request,
                    imported=not is_invited,
                    is_start_known=day == since,
                    veteran=not since or clock.add_months(since, NEW_ROLE_MONTHS) < clock.today(),
                )
        except Problem:
            return Finding("role_refused", "roles", question.detail)
        return question

    def _with_free_title(self, request: RoleRequest, title: str) -> RoleRequest:
        """Add a number to the role's title if somebody in the unit already holds that title."""
        query = select(HeldRole.single_role).filter_by(unit=request.unit, ended_on=None)
        taken = set(self.session.scalars(query))
        sphere = "off_board" if WORDS["off_board"].search(title) else "party"
        sphere = "public" if WORDS["public_office"].search(title) else sphere
        titles = (title if number == 1 else f"{title} {number}" for number in count(1))
        requests = (replace(request, title=each, sphere=sphere) for each in titles)
        return next(each for each in requests if single_role_of(each) not in taken)


def _starts_after(row: RegisterRow, day: date) -> bool:
    return row.role_started_on is not None and row.role_started_on > day


def _name_of(role: str) -> str:
    return PROGRAMME.roles[role].name[PROGRAMME.language].capitalize()


def _is_it(held_role: HeldRole, row_role: RowRole) -> bool:
    pattern = rf"{re.escape(row_role.title or '')}( \d+)?"
    has_title = re.fullmatch(pattern, held_role.title or "", re.IGNORECASE)
    return held_role.role == row_role.role and bool(has_title)
