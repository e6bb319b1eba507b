from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Annotated, Any

from sqlalchemy.orm import Session

from infra.database.idempotent_create import Outcome
from infra.errors import invalid
from infra.http import route
from infra.http.batch import Batch, BatchItems, LoadedItems, store_items
from infra.ids import new_id
from infra.validation.batch_results import BatchResponse
from services.membership.lifecycle.joins import JOINING, join_all
from services.membership.members.identity_indexes import Duplicate
from services.membership.members.member_view import PersonalDataRoutesBase
from services.membership.members.models import Member
from services.membership.members.schemas import MemberRequest
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import PERSONAL_SCOPE
from services.membership.register.schemas import RegisterRow
from services.membership.register.use_cases import RegisterImport, matched_ids


@dataclass(frozen=True, kw_only=True)
class MembersBatch(Batch):
    """A batch of people to register, compare or update.

    With `compare`, an item that differs from the stored member is rejected, and the error lists the
    differing fields. With `update`, the differences are applied, including transfers, leaving and
    rejoining. Both modes require the `X-Purpose` header. In both, an id or a number is enough to
    identify an existing member.

    With `dry_run`, nothing is stored, and the response shows what would happen.
    """

    items: Annotated[list[Any], BatchItems(MemberRequest, RegisterRow)]
    compare: bool = False
    update: bool = False
    dry_run: bool = False


class RegisterRoutes(PersonalDataRoutesBase):
    @route("POST", "/members/batch", "membership:write")
    def join_batch(self, body: MembersBatch, headers: OptionalPurpose) -> BatchResponse:
        """Register, compare or update up to 1,000 people. Each item gets its own result."""
        if not (body.compare or body.update):
            return store_items(MemberRequest, body.items, partial(self._store, body, None))
        self.caller.require(PERSONAL_SCOPE)
        if headers.purpose is None:
            raise invalid("X-Purpose", "Send this header with the reason for the import.")
        return store_items(RegisterRow, body.items, partial(self._store, body, headers.purpose))

    def _store(
        self, batch: MembersBatch, purpose: str | None, part: LoadedItems[Any]
    ) -> list[Outcome[Member]]:
        """Store one chunk of the batch in its own transaction.

        If `purpose` is None, the items are new registrations. Otherwise they are imported rows to
        compare with or apply to existing members.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = self.tree.get(session, lock=True)
            part.check(lambda item: self.caller.must_reach(tree, item.unit or self.caller.unit))
            reaches = partial(self.caller.reaches, tree)
            if purpose is None:
                outcomes = join_all(session, tree, part.good, vault, reaches)
            else:
                register = RegisterImport(
                    session, tree, vault, reaches, batch.update, batch.dry_run
                )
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
        what = "patch" if batch.update else "duplicate"
        log_access(
            session, who=self.caller.subject, members=matched_ids(outcomes), purpose=why, what=what
        )


def _with_random_ids(outcomes: list[Outcome[Member]]) -> list[Outcome[Member]]:
    """Replace the ids of members created in a dry run with random ids.

    A real member id can be derived from the personal number. If the person joined later, the caller
    could recognise them by that id.
    """
    random_ids = {each.id: new_id() for each in outcomes if each.created}
    return [replace(each, id=random_ids.get(each.id, each.id)) for each in outcomes]
