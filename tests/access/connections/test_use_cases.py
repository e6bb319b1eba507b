"""Who may manage connections, and what the token endpoint answers."""

import json
import time
from base64 import b64encode
from dataclasses import replace
from typing import Any

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, NotFound, Unauthorized
from infra.events.outbox import OutboxRow
from infra.security.caller import Caller
from infra.security.link_tokens import new_token
from infra.security.scopes import OPERATOR_SCOPES
from infra.validation.schema import load
from services.access.connections import goal_exports
from services.access.connections.models import Connection
from services.access.connections.schemas import ConnectionPatch, ConnectionRequest
from services.access.connections.use_cases import (
    change_connection,
    create_connection,
    replace_secret,
    revoke_connection,
)
from tests.access.connections.token_requests import (
    FEES,
    MANAGER,
    OPERATOR,
    OTHER_SECRET,
    TOKENS,
    ask,
)


def caller_of(response: dict[str, Any]) -> Caller:
    return TOKENS.caller(f"Bearer {response['access_token']}")


def test_token_has_the_rights_and_ends_within_a_minute(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    create_connection(session, MANAGER, FEES, new_token())
    response = ask(session)
    caller = caller_of(response)
    assert caller.subject == "fees"
    assert caller.unit == "1280"
    assert response["scope"] == "membership:read membership:write"
    later = time.time() + 60
    monkeypatch.setattr(time, "time", lambda: later)
    with pytest.raises(Unauthorized, match="expired"):
        caller_of(response)


def test_token_is_still_valid_for_a_request_sent_as_expires_in_runs_out(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    create_connection(session, MANAGER, FEES, new_token())
    # At the end of a second, rounding shortens the token's life the most.
    signed_at = int(time.time()) - 0.001
    monkeypatch.setattr(time, "time", lambda: signed_at)
    response = ask(session)
    travel_seconds = 3
    monkeypatch.setattr(time, "time", lambda: signed_at + response["expires_in"] + travel_seconds)
    assert caller_of(response).subject == "fees"


def test_event_types_are_granted_only_together_with_the_scope(session: Session) -> None:
    events = ["membership.member_left.v1"]
    create_connection(session, MANAGER, replace(FEES, events=events, unit="SE"), new_token())
    change_connection(session, OPERATOR, "fees", ConnectionPatch(scopes=["events:read"]))
    assert caller_of(ask(session)).events == frozenset()
    change_connection(session, OPERATOR, "fees", ConnectionPatch(events=events))
    assert caller_of(ask(session, scope="events:read")).events == set(events)
    with pytest.raises(Forbidden):
        change_connection(session, MANAGER, "fees", ConnectionPatch(events=[]))


def test_internal_events_cannot_be_granted() -> None:
    with pytest.raises(Invalid):
        load(ConnectionPatch, {"events": ["membership.address_changed.v1"]})


def test_client_can_ask_for_fewer_scopes(session: Session) -> None:
    create_connection(session, MANAGER, FEES, new_token())
    assert "membership:write" not in caller_of(ask(session, scope="membership:read")).scopes


@pytest.mark.parametrize(
    ("header", "changes", "status", "error"),
    [
        ("", {"client_secret": OTHER_SECRET}, 401, "invalid_client"),
        ("", {"client_id": "other"}, 401, "invalid_client"),
        ("", {"client_id": "fe\0es"}, 401, "invalid_client"),
        (f"Basic {b64encode(b'fees:wrong').decode()}", {}, 401, "invalid_client"),
        ("Basic åäö", {"client_secret": ""}, 401, "invalid_client"),
        ("", {"grant_type": "password"}, 400, "unsupported_grant_type"),
        ("", {"scope": "membership:read ops"}, 400, "invalid_scope"),
    ],
)
def test_refusal_is_an_oauth_error(
    session: Session, header: str, changes: dict[str, str], status: int, error: str
) -> None:
    create_connection(session, MANAGER, FEES, new_token())
    response = ask(session, header, **changes)
    assert response["status"] == status
    assert response["error"] == error


def test_wrong_secret_does_not_count_as_use(session: Session) -> None:
    create_connection(session, MANAGER, FEES, new_token())
    ask(session, client_secret=OTHER_SECRET)
    assert session.scalar(select(Connection.last_used_at)) is None
    ask(session)
    assert session.scalar(select(Connection.last_used_at)) is not None


def test_each_change_takes_effect_and_is_published_once(session: Session) -> None:
    assert create_connection(session, MANAGER, FEES, new_token()).is_new is True
    assert create_connection(session, MANAGER, FEES, new_token()).is_new is False
    with pytest.raises(Conflict):
        create_connection(session, MANAGER, replace(FEES, secret=OTHER_SECRET), new_token())
    for patch in (ConnectionPatch(scopes=["metrics:read"]), ConnectionPatch(secret=OTHER_SECRET)):
        change_connection(session, MANAGER, "fees", patch)
        change_connection(session, MANAGER, "fees", patch)
    assert ask(session)["status"] == 401
    assert ask(session, client_secret=OTHER_SECRET)["scope"] == "metrics:read"
    revoke_connection(session, MANAGER, "fees")
    assert ask(session, client_secret=OTHER_SECRET)["status"] == 401
    with pytest.raises(NotFound):
        revoke_connection(session, MANAGER, "fees")
    bodies = session.scalars(select(OutboxRow.body).order_by(OutboxRow.id))
    changes = [json.loads(body)["data"].get("change", "tokens") for body in bodies]
    assert changes == ["created", "changed", "secret_replaced", "tokens", "revoked", "tokens"]


@pytest.mark.parametrize("scope", OPERATOR_SCOPES)
def test_chair_cannot_grant_or_take_over_operator_scopes(session: Session, scope: str) -> None:
    with pytest.raises(Forbidden, match="operator"):
        create_connection(session, MANAGER, replace(FEES, scopes=[scope]), new_token())
    create_connection(session, MANAGER, FEES, new_token())
    with pytest.raises(Forbidden, match="operator"):
        change_connection(session, MANAGER, "fees", ConnectionPatch(scopes=[scope]))
    change_connection(session, OPERATOR, "fees", ConnectionPatch(scopes=[scope]))
    with pytest.raises(Forbidden, match="operator"):
        change_connection(session, MANAGER, "fees", ConnectionPatch(secret=OTHER_SECRET))
    with pytest.raises(Forbidden, match="operator"):
        replace_secret(session, MANAGER, "fees", new_token())
    revoke_connection(session, MANAGER, "fees")
    assert ask(session)["status"] == 401


@pytest.mark.parametrize(
    ("field", "value"),
    [
        *(("name", name) for name in ("service:mail", "samtal-cli", "mail", "forgotten", "Fees")),
        *(("scopes", [scope]) for scope in ("ops", "me", "access:settings", "mail:secrets")),
        ("secret", "short"),
    ],
)
def test_internal_names_and_scopes_are_refused(field: str, value: object) -> None:
    with pytest.raises(Invalid) as refusal:
        load(ConnectionRequest, vars(FEES) | {field: value})
    assert [name.partition(".")[0] for name in refusal.value.errors] == [field]


def test_old_page_does_not_grant_a_scope_that_was_taken_away(session: Session) -> None:
    create_connection(session, MANAGER, FEES, new_token())
    change_connection(session, MANAGER, "fees", ConnectionPatch(scopes=["membership:read"]))
    edit = ConnectionPatch(scopes=[*FEES.scopes, "metrics:read"], earlier_scopes=FEES.scopes)
    connection = change_connection(session, MANAGER, "fees", edit)
    assert connection.scopes == "membership:read metrics:read"


def test_spreadsheet_is_refused_a_secret_that_does_more_than_read_goals(session: Session) -> None:
    request = replace(FEES, scopes=["metrics:read", "membership:read"])
    secret = create_connection(session, MANAGER, request, new_token()).secret
    basic = f"Basic {b64encode(f'fees:{secret}'.encode()).decode()}"
    with pytest.raises(Forbidden, match="only the scope metrics:read"):
        goal_exports.token_for(session, TOKENS, basic)
    assert "access_token" in ask(session)

    change_connection(session, MANAGER, "fees", ConnectionPatch(scopes=["metrics:read"]))
    assert goal_exports.token_for(session, TOKENS, basic)


def test_feeds_are_granted_only_for_the_whole_party(session: Session) -> None:
    reader = replace(FEES, scopes=["events:read"], events=["membership.member_left.v1"])
    with pytest.raises(Invalid, match="needs the unit SE"):
        create_connection(session, OPERATOR, reader, new_token())
    stored = create_connection(session, OPERATOR, replace(reader, unit="SE"), new_token())
    with pytest.raises(Invalid, match="needs the unit SE"):
        change_connection(session, OPERATOR, "fees", ConnectionPatch(unit="1280"))

    stored.connection.unit = "1280"  # As an earlier version allowed.
    change_connection(session, OPERATOR, "fees", ConnectionPatch(secret=OTHER_SECRET))
    assert "access_token" in ask(session, client_secret=OTHER_SECRET)
