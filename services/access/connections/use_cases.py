from collections.abc import Iterable
from uuid import uuid4

from sqlalchemy.orm import Session

from infra import clock
from infra.database import AdvisoryLock, advisory_lock
from infra.domain.tree import ROOT
from infra.errors import Conflict, Forbidden, NotFound
from infra.events import outbox
from infra.security.caller import Caller
from infra.security.link_tokens import digest
from infra.security.scopes import OPERATOR_SCOPES
from services.access.connections.models import Change, Connection, ConnectionChanged
from services.access.connections.schemas import ConnectionPatch, ConnectionRequest
from services.access.sessions.use_cases import check_caller


def check_manager(session: Session, caller: Caller) -> None:
    """Raise Forbidden unless the token is party-wide, and an officer's role has not since ended."""
    if caller.unit != ROOT:
        raise Forbidden("Connections need a token whose unit is the whole organisation.")
    check_caller(session, caller)


def is_operator(caller: Caller) -> bool:
    return "ops" in caller.scopes


def create_connection(
    session: Session, caller: Caller, request: ConnectionRequest
) -> tuple[Connection, bool]:
    """Register another system as an API client, idempotently. Returns (connection, is new)."""
    check_may_change(session, caller, request.scopes)
    values = {
        "scopes": _join(request.scopes),
        "events": _join_events(request.scopes, request.events),
        "unit": request.unit,
        "secret_digest": digest(request.secret),
    }
    if stored := session.get(Connection, request.name):
        if any(getattr(stored, column) != value for column, value in values.items()):
            text = "A connection has this name already. Use another name."
            raise Conflict("connection_name_in_use", text, {"name": [text]})
        return stored, False
    connection = Connection(name=request.name, created_at=clock.now(), **values)
    session.add(connection)
    record_change(session, caller, request.name, "created")
    return connection, True


def change_connection(
    session: Session, caller: Caller, name: str, request: ConnectionPatch
) -> Connection:
    check_may_change(session, caller, request.scopes or ())
    connection = get_connection(session, name)
    # Check the existing scopes too. Otherwise a chair could take over a connection with
    # operator-only scopes by replacing its secret.
    _check_may_grant(caller, connection.scopes.split())
    scopes = connection.scopes if request.scopes is None else _join(request.scopes)
    events = connection.events.split() if request.events is None else request.events
    rights = scopes, _join_events(scopes.split(), events), request.unit or connection.unit
    if rights != (connection.scopes, connection.events, connection.unit):
        connection.scopes, connection.events, connection.unit = rights
        record_change(session, caller, name, "changed")
    if request.secret and digest(request.secret) != connection.secret_digest:
        connection.secret_digest = digest(request.secret)
        record_change(session, caller, name, "secret_replaced")
    return connection


def revoke_connection(session: Session, caller: Caller, name: str) -> None:
    check_may_change(session, caller, ())
    session.delete(get_connection(session, name))
    record_change(session, caller, name, "revoked")


def get_connection(session: Session, name: str) -> Connection:
    connection = session.get(Connection, name)
    if connection is None:
        raise NotFound("There is no such connection. It may have been revoked.")
    return connection


def record_change(session: Session, caller: Caller, name: str, change: Change) -> None:
    """Publish that another system's access changed, for the membership service's audit log."""
    actor_id = caller.person.member_id if caller.person else None
    event = ConnectionChanged(change_id=uuid4(), name=name, change=change, actor_id=actor_id)
    outbox.append(session, event)


def check_may_change(session: Session, caller: Caller, scopes: Iterable[str]) -> None:
    check_manager(session, caller)
    _check_may_grant(caller, scopes)
    caller.require_confirmation()
    advisory_lock(session, AdvisoryLock.CONNECTIONS)


def _check_may_grant(caller: Caller, scopes: Iterable[str]) -> None:
    if not is_operator(caller) and (reserved := sorted(set(scopes) & set(OPERATOR_SCOPES))):
        text = f"Only the operator manages a connection with {reserved[0]}. Ask them."
        raise Forbidden(text, missing_scope="ops")


def _join_events(scopes: Iterable[str], events: Iterable[str]) -> str:
    """Return the event types as one string, which is empty unless `scopes` has `events:read`."""
    return _join(events) if "events:read" in scopes else ""


def _join(scopes: Iterable[str]) -> str:
    return " ".join(sorted(set(scopes)))
