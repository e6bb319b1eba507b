"""Every way to change a member, as a function of a session and the member's id."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.importing.rows.working_row import Run
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.schemas import MemberPatch, RevisedMemberPatch
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.departure_undo import void_departure
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.register.updates import update_member
from services.membership.welcome.calls import MemberCall, void_call
from tests.membership.concurrency import locked
from tests.membership.factories.imports import import_values
from tests.membership.factories.members import create_member, leave, transfer

LEFT = date(2025, 1, 1)
LATER = date(2025, 2, 1)


@dataclass
class Changes:
    """Each method runs in its own transaction, and raises the Problem that refuses it."""

    database: Database
    vault: Vault

    def join(self, **changes: Any) -> UUID:
        return create_member(self.database, self.vault, **changes).id

    def edit(self, member_id: UUID, **fields: Any) -> None:
        with self.database.transaction() as session:
            update_member(
                session, locked(session, Member, member_id), MemberPatch(**fields), self.vault
            )

    def correct_fee(self, member_id: UUID, day: date | None) -> None:
        with self.database.transaction() as session:
            member = locked(session, Member, member_id)
            patch = RevisedMemberPatch(paid_until=day, revision=revision_of(member))
            update_member(session, member, patch, self.vault)

    def apply_row(self, member_id: UUID, **fields: Any) -> str:
        """Import a row for the member, and return its status."""
        with self.database.transaction() as session:
            run = Run(session, load_tree(session), self.vault, allow_all_units)
            (outcome,) = import_values(run, {"id": str(member_id), **fields})
        if outcome.problem is not None:
            raise outcome.problem
        return outcome.status

    def leave(self, member_id: UUID) -> None:
        leave(self.database, member_id, LEFT)

    def transfer(self, member_id: UUID) -> None:
        transfer(self.database, member_id, "1281", LATER)

    def void_departure(self, member_id: UUID) -> None:
        self._run_on(void_departure, member_id, LEFT, allow_all_units)

    def correct(self, member_id: UUID, **fields: Any) -> None:
        with self.database.transaction() as session:
            member = locked(session, Member, member_id)
            changes = CorrectionRequest(**fields)
            personal = self.vault.decrypt(member.personal)
            correct_membership(session, load_tree(session), member, changes, personal)

    def rejoin(self, member_id: UUID) -> None:
        request = RejoinRequest(unit="1280", joined_on=LATER, source="digital")
        self._run(
            lambda session: rejoin_member(
                session, load_tree(session), locked(session, Member, member_id), request
            )
        )

    def merge(self, member_id: UUID, into_id: UUID) -> None:
        self._run(merge_members, self.vault, member_id, into_id, lambda _: None)

    def void_merge(self, member_id: UUID) -> None:
        with self.database.transaction() as session:
            void_merge(session, load_tree(session), self.vault, member_id, lambda _: None)

    def erase(self, member_id: UUID) -> None:
        with self.database.transaction() as session:
            erase_member(session, self.vault, locked(session, Member, member_id), allow_all_units)

    def _run_on(self, use_case: Callable[..., object], member_id: UUID, *more: Any) -> None:
        def work(session: Session) -> None:
            use_case(session, load_tree(session), session.get_one(Member, member_id), *more)

        self._run(work)

    def _run(self, use_case: Callable[..., object], *arguments: Any) -> None:
        with self.database.transaction() as session:
            use_case(session, *arguments)


def void_stored_call(session: Session, call_id: UUID) -> None:
    call = session.get_one(MemberCall, call_id)
    void_call(session, session.get_one(Member, call.member_id), call)
