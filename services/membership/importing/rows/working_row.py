"""The two objects that every stage gets: the run, which is shared, and a row with its result."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from functools import cache, cached_property
from uuid import UUID

from sqlalchemy.orm import Session, object_session

from infra.core.errors import Problem
from infra.programme.tree import Tree
from services.membership.importing.findings import Finding, Rejected, ask_and_record
from services.membership.importing.register_row import RegisterRow, RowStatus
from services.membership.member_details.identities import Indexes
from services.membership.member_details.matches import Duplicate, Erased
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.new_memberships import NewMembership

CAUSES: dict[type[Problem], str] = {Erased: "removed", Duplicate: "several_members"}
"""The cause to report when one of the register's own errors rejects a row."""


@dataclass(frozen=True)
class Run:
    """What the stages need to import a chunk of rows. It holds no results."""

    session: Session
    tree: Tree
    vault: Vault
    can_access: UnitAccessCheck
    is_preview: bool = False
    is_fees_only: bool = False
    answers: Mapping[str, str] = field(default_factory=dict)
    newcomer_question: Finding | None = None
    """A question that the uploader is asked about each person who would be added."""
    find_earlier_rows: Callable[[set[UUID]], dict[UUID, int]] = lambda _: {}
    """Returns the numbers of the rows that matched these members in the file's earlier chunks."""

    @cached_property
    def decrypt(self) -> Callable[[bytes], PersonalData]:
        """Decrypts a member's details once for all stages, which must not change the result."""
        return cache(self.vault.decrypt)


@dataclass
class WorkingRow:
    """A row on its way through the stages, which may remove cells from its `values`."""

    number: int
    values: RegisterRow
    status: RowStatus = "unchanged"
    fields: list[str] = field(default_factory=list)
    """The fields that the row changes or, if it is rejected, its invalid fields."""
    findings: list[Finding] = field(default_factory=list)
    problem: Problem | None = None
    indexes: Indexes = field(default_factory=dict)
    member: Member = field(init=False, repr=False)
    """Set by `link`, which the matching stages call for every row that they do not reject."""
    member_id: UUID | None = None
    new_membership: NewMembership | None = None
    revealed_ids: set[UUID] = field(default_factory=set)
    """The members whom the result says something about, even if it is a rejection."""
    is_mailed: bool = False
    has_unsent_changes: bool = False

    def link(self, member: Member) -> None:
        self.member = member
        # A new member's id can be derived from the personal number, so a preview must not show it.
        if object_session(member):
            self.member_id = member.id
            self.revealed_ids.add(member.id)

    def ask(self, run: Run, question: Finding) -> str:
        return ask_and_record(run.answers, self.findings, question)

    def note_changes(self, *fields: str) -> None:
        """Record that the row has changed these fields. A new member's fields are not listed."""
        if self.status != "created":
            self.fields += fields
        if self.status == "unchanged":
            self.status = "changed"

    def reject(self, problem: Problem) -> None:
        self.status = "rejected"
        self.problem = problem
        self.fields = list(problem.errors)
        if isinstance(problem, Rejected):
            self.findings = problem.findings
        else:
            self.findings = [Finding(CAUSES.get(type(problem), "refused"))]
        if isinstance(problem, Duplicate):
            self.revealed_ids |= problem.member_ids


def accepted(rows: Iterable[WorkingRow]) -> list[WorkingRow]:
    return [row for row in rows if row.status != "rejected"]
