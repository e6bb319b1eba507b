"""The daily limits on sign-in codes and on new passkeys."""

from dataclasses import replace
from unittest.mock import Mock
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import TooManyRequests
from services.access.sign_in import codes
from services.access.sign_in.passkeys import Passkey, add_passkey, remove_passkeys
from tests.support.limits import allow_once


def test_client_has_a_daily_limit_for_all_addresses_together(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(codes, "DAILY_CLIENT_LIMIT", replace(codes.DAILY_CLIENT_LIMIT, attempts=1))
    settings = Mock(secrets=Mock(token_key="a key"))
    codes.count_request(session, settings, Mock(blind_index="anna"))

    with pytest.raises(TooManyRequests):
        codes.count_request(session, settings, Mock(blind_index="bo"))


def test_adding_passkeys_is_limited_but_removing_them_is_not(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    member_id = uuid4()
    verified = Mock(credential_id=b"id", credential_public_key=b"key", sign_count=0)
    add_passkey(session, member_id, "1280", verified, None)
    remove_passkeys(session, Passkey.member_id == member_id)

    with pytest.raises(TooManyRequests):
        add_passkey(session, member_id, "1280", verified, None)
