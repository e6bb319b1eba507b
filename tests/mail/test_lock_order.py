"""Tests the order of the routes' locks. SQLite has none, so the requests for them are recorded."""

from unittest.mock import Mock
from uuid import UUID

import pytest
from nameko.testing.services import worker_factory

from infra.database import Database
from infra.security.caller import Caller
from services.mail.mailings import entrypoints
from services.mail.mailings.schemas import ConfirmationRequest
from services.mail.service import MailService


def test_confirmed_messages_are_locked_in_the_order_of_their_ids(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    get_row = Mock(return_value=Mock(paused_at=None))
    monkeypatch.setattr(entrypoints, "get_row", get_row)
    monkeypatch.setattr(entrypoints, "queries", Mock())
    caller = Caller("chair", frozenset({"membership:appoint"}), "SE", expires=0)
    service = worker_factory(MailService, database=database, caller=caller)

    service.confirm_messages(ConfirmationRequest(message_ids=[UUID(int=2), UUID(int=1)]))

    locked_ids = [call.args[2] for call in get_row.call_args_list if call.kwargs["lock"]]
    assert locked_ids == [UUID(int=1), UUID(int=2)]
