"""Tests the order of the routes' locks. Another order could deadlock with an import."""

from typing import Any
from unittest.mock import Mock
from uuid import uuid4

import pytest
from sqlalchemy import event
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.security.scopes import SCOPES
from infra.validation.schema import EmptyRequest
from services.membership.member_details import identities
from services.membership.member_details.permissions import OptionalPurpose
from services.membership.member_details.schemas import RevisedMemberPatch
from services.membership.register.departures import DepartureRequest
from services.membership.register.moves import TransferRequest
from services.membership.service import MembershipService
from tests.membership.factories.members import JOINED

DEPARTURE = DepartureRequest(left_on=JOINED, reason="unpaid")
TRANSFER = TransferRequest(unit="1281", on=JOINED)
PATCH = RevisedMemberPatch(paid_until=JOINED)


@pytest.mark.parametrize(
    ("route", "arguments", "expected"),
    [
        ("approve_application", [EmptyRequest()], ["tree", "identities", "Application"]),
        ("change_member", [PATCH, OptionalPurpose()], ["identities", "Member"]),
        ("transfer_member", [TRANSFER], ["tree", "Member"]),
        ("leave", [DEPARTURE], ["Member"]),
    ],
)
def test_route_locks_tree_then_identities_then_row(
    database: Database,
    monkeypatch: pytest.MonkeyPatch,
    route: str,
    arguments: list[object],
    expected: list[str],
) -> None:
    locks = []

    def get_tree(session: Session, *, lock: bool = False) -> Tree:
        if lock:
            locks.append("tree")
        return load_tree(session)

    def note_row_lock(state: Any) -> None:
        if "FOR UPDATE" in str(state.statement):
            locks.append(state.bind_mapper.class_.__name__)

    service: Any = MembershipService()
    service.database = database
    service.tree = Mock(get=get_tree)
    service.vaults = Mock()
    service.caller = Caller("test", frozenset(SCOPES), unit="SE", expires=0)
    monkeypatch.setattr(identities, "advisory_lock", lambda *_: locks.append("identities"))
    event.listen(Session, "do_orm_execute", note_row_lock)
    try:
        with pytest.raises(NotFound):
            getattr(service, route)(uuid4(), *arguments)
    finally:
        event.remove(Session, "do_orm_execute", note_row_lock)

    assert locks == expected
