from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Annotated, Any

from sqlalchemy.orm import Session

from infra.database.idempotent_create import Outcome
from infra.errors import invalid
from infra.http import route
from infra.http.batch import Batch, LoadedItems, store_items
from infra.ids import new_id
from infra.validation.batch_results import BatchResponse
from infra.validation.fields import Flag
from services.membership.members.joins import JOINING, join_all
from services.membership.members.models import Member
from services.membership.members.schemas import MemberRequest
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.identity_indexes import Duplicate
from services.membership.personal_data.member_view import PersonalDataRoutesBase
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import PERSONAL_SCOPE
from services.membership.register.matching import Ambiguous
from services.membership.register.schemas import RegisterRow
from services.membership.register.use_cases import RegisterImport


@dataclass(frozen=True, kw_only=True)
class MembersBatch(Batch):
    """With `compare` or `update`, an item about a member who exists needs only an id or a number.

    `compare` rejects an item that differs from the member, and names the fields. `update` applies
    it: details, corrections, a move, a leave or a return. Both need the header `X-Purpose`. With
    `dry_run`, nothing is stored, and the response says what would be.
    """

    compare: Annotated[bool, Flag(load_default=False)]
    update: Annotated[bool, Flag(load_default=False)]
    dry_run: Annotated[bool, Flag(load_default=False)]


class RegisterRoutes(PersonalDataRoutesBase):
    @route("POST", "/members/batch", "membership:write")
    def join_batch(self, body: MembersBatch, headers: OptionalPurpose) -> BatchResponse:
        """Register up to 1,000 people, or compare or update them; each item gets its own result."""
        if not (body.compare or body.update):
            return store_items(MemberRequest, body.items, partial(self._store, body, None))
        self.caller.require(PERSONAL_SCOPE)
        if headers.purpose is None:
            raise invalid("X-Purpose", "Send this header with the reason for the import.")
        return store_items(RegisterRow, body.items, partial(self._store, body, headers.purpose))

    def _store(
        self, batch: MembersBatch, purpose: str | None, part: LoadedItems[Any]
    ) -> list[Outcome[Member]]:
        """With a purpose, the items are rows of a register; without one, they are joins."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = self.tree.get(session, lock=True)
            part.check(lambda item: self.caller.must_reach(tree, item.unit or self.caller.unit))
            reaches = partial(self.caller.reaches, tree)
            if purpose is None:
                outcomes = join_all(session, tree, part.good, vault, reaches)
            else:
                register = RegisterImport(session, tree, vault, reaches, batch.update)
                outcomes = register.store(part.good)
            if batch.dry_run:
                session.rollback()
            elif purpose is not None:
                self._log_matches(session, outcomes, purpose, batch)
        if batch.dry_run and purpose is not None:
            with self.database.transaction() as session:
                self._log_matches(session, outcomes, purpose, batch)
        problems = [outcome.problem for outcome in outcomes]
        self.log_duplicates([each for each in problems if isinstance(each, Duplicate)], JOINING)
        return _with_random_ids(outcomes) if batch.dry_run else outcomes

    def _log_matches(
        self, session: Session, outcomes: Sequence[Outcome[Member]], why: str, batch: MembersBatch
    ) -> None:
        """Log that the caller learns that members have these details, or had others.

        A rejected row tells that too.
        """
        matched = {each.id for each in outcomes if each.thing is not None}
        for each in outcomes:
            if isinstance(each.problem, Ambiguous):
                matched |= each.problem.member_ids
        matched -= {each.id for each in outcomes if each.created}
        what = "patch" if batch.update else "duplicate"
        log_access(session, who=self.caller.subject, members=matched, purpose=why, what=what)


def _with_random_ids(outcomes: list[Outcome[Member]]) -> list[Outcome[Member]]:
    """An id that derives from a personal number would identify that person later."""
    random_ids = {each.id: new_id() for each in outcomes if each.created}
    return [replace(each, id=random_ids.get(each.id, each.id)) for each in outcomes]
