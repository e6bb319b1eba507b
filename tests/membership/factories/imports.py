"""Imports rows without a file."""

from dataclasses import dataclass, field
from uuid import UUID

from infra.database import Database
from infra.database.queries import get_row
from infra.validation.schema import load
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.pipeline import import_rows
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.register.merging.merges import merge_members
from tests.membership.concurrency import locked
from tests.membership.factories.members import Row, clear_published, published_events

DEPARTURE = {"left_on": "2024-12-01", "reason": "unpaid"}


def import_values(run: Run, *rows: Row) -> list[WorkingRow]:
    working = [WorkingRow(number, load(RegisterRow, row)) for number, row in enumerate(rows, 2)]
    import_rows(run, working)
    return working


@dataclass
class Register:
    database: Database
    vault: Vault
    findings: list[str] = field(default_factory=list)

    def store(self, *rows: Row) -> list[WorkingRow]:
        """Import the rows. Afterwards, `events` holds only the events from this import."""
        with self.database.transaction() as session:
            clear_published(session)
            run = Run(session, lock_tree(session), self.vault, allow_all_units)
            outcomes = import_values(run, *rows)
        self.findings = [finding.key for row in outcomes for finding in row.findings]
        return outcomes

    def status(self, row: Row) -> str:
        return self.store(row)[0].status

    def errors(self, row: Row) -> dict[str, list[str]]:
        (outcome,) = self.store(row)
        assert outcome.problem is not None, outcome.status
        assert self.events == []
        return outcome.problem.errors

    def add(self, row: Row) -> UUID:
        (outcome,) = self.store(row)
        assert outcome.status == "created", outcome.problem
        return outcome.member.id

    def erase(self, member_id: UUID) -> None:
        with self.database.transaction() as session:
            erase_member(session, self.vault, locked(session, Member, member_id), allow_all_units)

    def merge(self, member_id: UUID, into_id: UUID) -> None:
        with self.database.transaction() as session:
            merge_members(session, self.vault, member_id, into_id, lambda unit: None)

    def read(self, member_id: UUID) -> Member:
        with self.database.read_only() as session:
            return get_row(session, Member, member_id)

    @property
    def events(self) -> list[str]:
        return [name for name, _ in published_events(self.database)]
