"""A sign-in that overlaps a change in the register gives the former owner no session.

In each test, the change comes right after the first lookup, when there is no session to revoke yet.
"""

from collections.abc import Iterator
from contextlib import closing
from inspect import unwrap
from pathlib import Path
from typing import Any
from unittest.mock import Mock
from uuid import uuid4

import pytest
from sqlalchemy import select

from infra.contracts.sign_in import AddressOwner, AddressOwners, JoinerRequest, SingleSignOnMember
from infra.core.errors import Invalid
from infra.security.context import Client, Context, use_context
from infra.security.link_tokens import new_token
from services.access.sessions.browsers import BrowserHeaders
from services.access.sessions.models import PersonSession
from services.access.sign_in import codes, single_sign_on
from services.access.sign_in.entrypoints import SignInEntrypoints
from tests.support.databases import new_database

MEMBER_ID = uuid4()
EMAIL = "anna@example.se"


@pytest.fixture
def service(tmp_path: Path) -> Iterator[Any]:
    """The routes, with a database of their own. A test replaces their calls to membership."""
    entrypoints: Any = SignInEntrypoints()
    entrypoints.settings = Mock(secrets=Mock(token_key="a key"), site="http://localhost")
    entrypoints.database = new_database(f"sqlite:///{tmp_path}/access.db", "access")
    with closing(entrypoints.database), use_context(Context(client=Client("192.0.2.1"))):
        yield entrypoints


def stored_sessions(service: Any) -> list[PersonSession]:
    with service.database.read_only() as session:
        return list(session.scalars(select(PersonSession)))


def test_code_gives_the_old_address_no_session(service: Any) -> None:
    owner = AddressOwner(member_id=MEMBER_ID, address_id=uuid4())
    before = AddressOwners(email=EMAIL, blind_index="anna", owners=[owner])
    after = AddressOwners(email=None, blind_index="anna", owners=[])
    service.find_address_owners = Mock(side_effect=[before, after])
    with service.database.transaction() as session:
        code = codes.create_code(session, service.settings, "", before).secret
    request = codes.VerifyRequest(email=EMAIL, code=code.replace(" ", ""))

    with pytest.raises(Invalid):
        unwrap(SignInEntrypoints.verify_sign_in_code)(service, BrowserHeaders(), request)

    assert stored_sessions(service) == []


def test_joining_gives_the_old_address_no_session(service: Any) -> None:
    service.identify_joiner = Mock(return_value=Mock(member_id=MEMBER_ID, address_id=uuid4()))
    service.get_identities = Mock(return_value=[Mock(member_id=MEMBER_ID, address_id=uuid4())])
    request = JoinerRequest(token=new_token())

    with pytest.raises(Invalid):
        unwrap(SignInEntrypoints.sign_in_after_joining)(service, BrowserHeaders(), request)

    assert stored_sessions(service) == []


def test_single_sign_on_gives_the_old_number_no_session(
    service: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    for step in ("use_state", "read_member_claim", "check_second_factor"):
        monkeypatch.setattr(single_sign_on, step, Mock(return_value=Mock(is_own_device=False)))
    service._provider = Mock(return_value=(Mock(), Mock()))
    before = SingleSignOnMember(member_id=MEMBER_ID, problem=None)
    after = SingleSignOnMember(member_id=None, problem=None)
    service.find_single_sign_on_member = Mock(side_effect=[before, after])

    response = unwrap(SignInEntrypoints.finish_sign_in)(service, BrowserHeaders(), {"code": "1"})

    assert response.headers == {"Location": "/start#problem=no_member"}
    assert stored_sessions(service) == []
