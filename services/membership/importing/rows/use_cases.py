"""Imports rows from an external member register."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.database.idempotent_create import Outcome
from infra.errors import Problem, invalid
from infra.ids import new_id
from infra.organisation.tree import Tree
from services.membership.importing.rows.changes import (
    apply_row,
    check_applicable,
    differences,
    missing_posts,
    start_posts,
)
from services.membership.importing.rows.first_chair import is_first_row
from services.membership.importing.rows.matching import Ambiguous, find_members
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.member_details.identities import (
    Erased,
    ErasedPeople,
    identifying_indexes,
    lock_identities,
)
from services.membership.member_details.member import Member, MemberRequest
from services.membership.member_details.permissions import Reaches
from services.membership.member_details.vault import Vault
from services.membership.register.joins import JoinRules, prepare_joins, store_joins


def import_joins(
    session: Session, tree: Tree, requests: Sequence[MemberRequest], vault: Vault, reaches: Reaches
) -> list[Outcome[Member]]:
    """Register the new members of a file."""
    joins = prepare_joins(session, vault, requests)
    for _, member in joins:
        member.imported_on = clock.today()
    rules = JoinRules(session, tree, joins, reaches)
    outcomes = rules.accept_all()
    store_joins(session, vault, rules.accepted)
    return outcomes


def preview_joins(
    session: Session, tree: Tree, requests: Sequence[MemberRequest], vault: Vault, reaches: Reaches
) -> list[Outcome[Member]]:
    """Insert only the member rows, which later rows can match. The caller must roll back."""
    joins = prepare_joins(session, vault, requests)
    rules = JoinRules(session, tree, joins, reaches)
    outcomes = rules.accept_all()
    insert_ignore(session, Member, [member for _, member in rules.accepted])
    return outcomes


@dataclass(frozen=True)
class RegisterImport:
    """Creates or updates a member for each row of a batch.

    The caller must roll back a `preview`.
    """

    session: Session
    tree: Tree
    vault: Vault
    reaches: Reaches
    preview: bool = False
    changed_fields: dict[UUID, list[str]] = field(default_factory=dict)
    """The fields that the rows have changed, by member id."""
    ended: set[UUID] = field(default_factory=set)
    """The members whose membership the rows have ended."""

    def store(self, rows: Sequence[RegisterRow]) -> list[Outcome[Member]]:
        """Store the rows and return one outcome per row, in order."""
        lock_identities(self.session)
        plain = iter(self._store([row for row in rows if not row.posts]))
        return [self._store_holder(row) if row.posts else next(plain) for row in rows]

    def _store_holder(self, row: RegisterRow) -> Outcome[Member]:
        """Store a row with its posts, or nothing of it."""
        with self.session.begin_nested() as savepoint:
            [outcome] = self._store([row])
            if outcome.problem is not None or outcome.thing is None:
                return outcome
            try:
                return self._appoint(outcome, outcome.thing, row)
            except Problem as problem:
                savepoint.rollback()
                member = None if outcome.created else outcome.thing
                return Outcome(outcome.id, member, problem=problem)

    def _appoint(
        self, outcome: Outcome[Member], member: Member, row: RegisterRow
    ) -> Outcome[Member]:
        if not (requests := missing_posts(self.session, self.tree, member, row)):
            return outcome
        start_posts(self.session, self.tree, self.reaches, requests)
        if outcome.created:
            return outcome
        self.changed_fields.setdefault(member.id, []).append("posts")
        return replace(outcome, changed=True)

    def _store(self, rows: Sequence[RegisterRow]) -> list[Outcome[Member]]:
        members = dict(enumerate(self._find(rows)))
        outcomes = self._join({n: rows[n] for n, member in members.items() if member is None})
        if any(outcome.created for outcome in outcomes.values()):
            # Match the remaining rows again, because they may refer to a member that this batch
            # just created.
            others = [n for n, outcome in outcomes.items() if not outcome.created]
            members.update(zip(others, self._find([rows[n] for n in others]), strict=True))
        for n, row in enumerate(rows):
            member = members[n] or outcomes[n].thing
            if isinstance(member, Ambiguous):
                outcomes[n] = Outcome(new_id(), problem=member)
            elif member is not None and not (n in outcomes and outcomes[n].created):
                outcomes[n] = self._reconcile(member, row)
        return [outcomes[n] for n in range(len(rows))]

    def _find(self, rows: Sequence[RegisterRow]) -> list[Member | Ambiguous | None]:
        return find_members(self.session, self.tree, self.vault, self.reaches, rows)

    def _join(self, rows: dict[int, RegisterRow]) -> dict[int, Outcome[Member]]:
        outcomes: dict[int, Outcome[Member]] = {}
        requests = {}
        for n, row in rows.items():
            try:
                requests[n] = row.as_join()
            except Problem as problem:
                outcomes[n] = Outcome(new_id(), problem=problem)
        create = preview_joins if self.preview else import_joins
        joins = create(self.session, self.tree, [*requests.values()], self.vault, self.reaches)
        return outcomes | dict(zip(requests, joins, strict=True))

    def _reconcile(self, member: Member, row: RegisterRow) -> Outcome[Member]:
        if self._is_own_branch(member, row):
            row = replace(row, unit=member.unit)
        try:
            is_changed = bool(self._differences(member, row)) and self._apply(member, row)
        except Problem as problem:
            return Outcome(member.id, member, problem=problem)
        return Outcome(member.id, member, changed=is_changed)

    def _is_own_branch(self, member: Member, row: RegisterRow) -> bool:
        """Return whether the row's unit is the branch that the member already belongs to.

        The national register records only branches, not the associations inside them. A row that
        names the member's branch must therefore not move the member out of their association.
        """
        unit = self.tree.get(row.unit or "")
        return (
            unit is not None and unit.kind == "branch" and self.tree.within(member.unit, unit.code)
        )

    def _differences(self, member: Member, row: RegisterRow) -> list[str]:
        """Return the fields that differ. Raises a Problem if the row must not be applied."""
        if member.status == "erased":
            raise invalid(
                "id", "This member was erased. Remove the row. A new join needs a new id."
            )
        if member.status == "merged":
            raise invalid("body", "This member was merged into another one. Remove the row.")
        if not self.reaches(member.unit):
            # This only happens when the caller replays their own earlier request.
            raise invalid("unit", "The member has moved to another unit. Remove the row.")
        if member.has_code_name:
            return []
        personal = self.vault.decrypt(member.personal)
        fields = differences(member, personal, row)
        is_first = is_first_row(self.vault, member, row)
        if fields:
            check_applicable(member, personal, row, is_identified=is_first)
            self._check_not_erased(member, row)
        return fields

    def _check_not_erased(self, member: Member, row: RegisterRow) -> None:
        """Raise Erased if the row would backdate the join date into an erased membership."""
        if row.joined_on and row.joined_on < member.joined_on:
            erased = ErasedPeople(self.session, [identifying_indexes(member)])
            if erased.includes(self.tree, member, row.joined_on):
                raise Erased

    def _apply(self, member: Member, row: RegisterRow) -> bool:
        with self.session.begin_nested():
            # Another request may have changed the member since the comparison.
            self.session.refresh(member, with_for_update=True)
            if not (fields := self._differences(member, row)):
                return False
            was_member = member.status == "member"
            apply_row(self.session, self.tree, self.vault, self.reaches, member, row)
        self.changed_fields[member.id] = fields
        if was_member and member.status == "left":
            self.ended.add(member.id)
        return True


def matched_ids(outcomes: Sequence[Outcome[Member]]) -> set[UUID]:
    """Return the existing members that rows matched, for the access log.

    Rejected rows count too, because their errors also reveal something about the member.
    """
    matched = {each.id for each in outcomes if each.thing is not None}
    for each in outcomes:
        if isinstance(each.problem, Ambiguous):
            matched |= each.problem.member_ids
    return matched - {each.id for each in outcomes if each.created}
