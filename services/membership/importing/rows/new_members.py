"""Creates members for the imported rows that match no existing member."""

from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.database import insert_ignore
from infra.database.idempotent_create import CreateResult
from infra.database.queries import is_among
from infra.localisation import clock
from infra.programme.tree import Tree
from services.membership.importing.rows.matching import Lookup
from services.membership.member_details.identities import ErasedPeople, caller_unit
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import Vault
from services.membership.register.new_memberships import (
    NewMembershipRules,
    check_days_and_unit,
    find_earlier_ids,
    id_of_new_member,
    prepare_new_memberships,
    store_new_memberships,
)

Requests = Mapping[int, MemberRequest]
Outcomes = dict[int, CreateResult[Member]]


@dataclass(frozen=True)
class NewMembers:
    """Creates members for the imported rows that match no existing member."""

    session: Session
    tree: Tree
    vault: Vault
    can_access: UnitAccessCheck
    lookup: Lookup | None = None

    def store(self, requests: Requests) -> Outcomes:
        rules, outcomes = self._judge(requests)
        store_new_memberships(self.session, self.vault, rules.accepted)
        return outcomes

    def preview(self, requests: Requests, holders: Collection[int]) -> Outcomes:
        """Return each row's outcome as if its member were created. The caller must roll back.

        `holders` has the keys of the rows with roles, whose members must be inserted to get them.
        """
        outcomes = self._accept_strangers({n: requests[n] for n in requests if n not in holders})
        rules, others = self._judge({n: requests[n] for n in requests if n not in outcomes})
        insert_ignore(self.session, Member, [member for _, member in rules.accepted])
        return outcomes | others

    def _accept_strangers(self, requests: Requests) -> Outcomes:
        """Preview rows that cannot be duplicates as new members. This shortcut writes nothing."""
        if self.lookup is None:
            return {}
        indexes, ids = self.lookup.row_indexes, {}
        erased = ErasedPeople(self.session, [indexes[n] for n in requests])
        for n, request in requests.items():
            refers = request.id or request.prospect_id or request.interests or request.competences
            if not (refers or self.lookup.matches.of(indexes[n]) or erased.may_include(indexes[n])):
                with suppress(Invalid):
                    check_days_and_unit(self.tree, request)
                    ids[n] = id_of_new_member(self.vault, request)
        strangers = [requests[n] for n in ids]
        earlier = find_earlier_ids(self.session, self.vault, strangers, id_of_new_member)
        ids = {n: earlier.get(at, each) for at, (n, each) in enumerate(ids.items())}
        stored = set(
            self.session.scalars(
                select(Member.id).where(is_among(self.session, Member.id, ids.values()))
            )
        )
        return {n: CreateResult(ids[n], created=True) for n in ids if ids[n] not in stored}

    def _judge(self, requests: Requests) -> tuple[NewMembershipRules, Outcomes]:
        lookup, today = self.lookup, clock.today()
        indexes = [lookup.row_indexes[n] for n in requests] if lookup else []
        memberships = prepare_new_memberships(
            self.session, self.vault, list(requests.values()), indexes
        )
        for _, member in memberships:
            member.imported_on = today
        matches = lookup.matches if lookup else None
        rules = NewMembershipRules(
            self.session, self.tree, memberships, caller_unit(), self.can_access, matches
        )
        return rules, dict(zip(requests, rules.accept_all(), strict=True))
