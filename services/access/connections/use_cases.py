"""Creates, changes and revokes connections. Webhooks share the checks and the rules of ownership.

The caller is a party chair or the operator. A connected system is never the caller, because it
cannot be given the scope `access:settings`. A chair who sees a new secret becomes the connection's
owner, and `members/owners.py` suspends the connection when that chair loses the role.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, NotFound, invalid
from infra.database import AdvisoryLock, advisory_lock
from infra.domain.list_edits import merge_list_edit
from infra.domain.organisation.roles import LEADERS
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Caller
from infra.security.link_tokens import digest
from infra.security.scopes import OPERATOR_SCOPES
from services.access.connections.models import (
    Change,
    Connection,
    ConnectionChanged,
    ConnectionTokensRevoked,
    Owned,
)
from services.access.connections.schemas import ConnectionPatch, ConnectionRequest
from services.access.roles.holders import holder_ids
from services.access.sessions.use_cases import check_caller


@dataclass(frozen=True)
class CreatedConnection:
    """A connection and its client secret. `is_new` is false if the request was a repeat."""

    connection: Connection
    secret: str
    is_new: bool


def check_manager(session: Session, caller: Caller) -> None:
    """Raise Forbidden if the token is not party-wide, or if its session or role has ended."""
    if caller.unit != ROOT:
        raise Forbidden("Connections need a token whose unit is the whole organisation.")
    check_caller(session, caller)


def has_operator_rights(caller: Caller) -> bool:
    """Return whether the token has the scope `ops`, which no role grants."""
    return "ops" in caller.scopes


def member_id_of(caller: Caller) -> UUID | None:
    """Return the member id of the chair who is calling, or None for the operator."""
    return caller.person.member_id if caller.person else None


def list_chair_ids(session: Session) -> list[UUID]:
    """Return the member ids of the party's chairs, who are the ones that can own a connection."""
    return sorted(set(holder_ids(session, LEADERS, ROOT)))


def create_connection(
    session: Session, caller: Caller, request: ConnectionRequest, new_secret: str
) -> CreatedConnection:
    """Register another system as an API client, with `new_secret` unless the request supplies one.

    A request is a repetition only if its secret is the same too. Otherwise the name is in use.
    """
    lock_and_authorise(session, caller, request.scopes)
    _check_supplied_secret(caller, request.secret)
    secret = request.secret or new_secret
    values = {
        "scopes": _join(request.scopes),
        "events": _join_events(request.scopes, request.events),
        "unit": request.unit,
        "secret_digest": digest(secret),
    }
    if stored := session.get(Connection, request.name):
        if any(getattr(stored, column) != value for column, value in values.items()):
            text = "A connection has this name already. Use another name."
            raise Conflict("connection_name_in_use", text, {"name": [text]})
        return CreatedConnection(stored, secret, is_new=False)
    connection = Connection(name=request.name, created_at=clock.now(), **values)
    _check_events_are_party_wide(connection.events, connection.unit)
    session.add(connection)
    take_over(session, caller, connection, request.name, "created")
    return CreatedConnection(connection, secret, is_new=True)


def grants_more(tree: Tree, connection: Connection, request: ConnectionPatch) -> bool:
    """Return whether a change adds a secret or any right, rather than only taking rights away."""
    return (
        request.secret is not None
        or not set(_scopes_after(connection, request)) <= set(connection.scopes.split())
        or not set(request.events or ()) <= set(connection.events.split())
        or not tree.within(request.unit or connection.unit, connection.unit)
    )


def _scopes_after(connection: Connection, request: ConnectionPatch) -> list[str]:
    stored = connection.scopes.split()
    if request.scopes is None:
        return stored
    return merge_list_edit(stored, request.earlier_scopes, request.scopes)


def change_connection(
    session: Session, caller: Caller, name: str, request: ConnectionPatch
) -> Connection:
    lock_and_authorise(session, caller, request.scopes or ())
    _check_supplied_secret(caller, request.secret)
    connection = _get_changeable(session, caller, name)
    scopes = _join(_scopes_after(connection, request))
    events = connection.events.split() if request.events is None else request.events
    joined_events = _join_events(scopes.split(), events)
    unit = request.unit or connection.unit
    # A stored connection with events and a smaller unit can still lose scopes or get a new secret.
    is_unchanged = (joined_events, unit) == (connection.events, connection.unit)
    if not is_unchanged or "broker:subscriber" in scopes.split():
        _check_events_are_party_wide(joined_events, unit)
    if (scopes, joined_events, unit) != (connection.scopes, connection.events, connection.unit):
        connection.scopes = scopes
        connection.events = joined_events
        connection.unit = unit
        record_change(session, caller, name, "changed")
    if request.secret and digest(request.secret) != connection.secret_digest:
        _set_secret(session, caller, connection, request.secret)
    return connection


def replace_secret(session: Session, caller: Caller, name: str, secret: str) -> None:
    """Set a connection's client secret, unless it has it already. The caller becomes the owner."""
    lock_and_authorise(session, caller, scopes=())
    connection = _get_changeable(session, caller, name)
    if connection.secret_digest != digest(secret):
        _set_secret(session, caller, connection, secret)


def revoke_connection(session: Session, caller: Caller, name: str) -> None:
    """Delete a connection. A chair may revoke even one that only the operator may change."""
    lock_and_authorise(session, caller, scopes=())
    session.delete(get_connection(session, name))
    record_change(session, caller, name, "revoked")
    revoke_connection_tokens(session, name)


def revoke_connection_tokens(session: Session, name: str) -> None:
    """Publish that the tokens which a system has got so far are revoked.

    Call this after deleting or suspending the connection, or replacing its secret, so that the
    system cannot get another token.
    """
    # Another request may be signing a token right now, and has then locked the connection's row.
    # The flush waits for that lock, so that `revoked_at` is late enough to revoke that token too.
    session.flush()
    outbox.append(session, ConnectionTokensRevoked(name=name, revoked_at=clock.now()))


def get_connection(session: Session, name: str) -> Connection:
    connection = session.get(Connection, name)
    if connection is None:
        raise NotFound("There is no such connection. It may have been revoked.")
    return connection


def take_over(session: Session, caller: Caller, owned: Owned, name: str, change: Change) -> None:
    """Make the caller, who sees the new secret, the owner of a connection or webhook.

    This lifts a suspension, and publishes `change`. The other chairs are mailed if a chair becomes
    the owner or lifts a final suspension, which is one whose grace period is over. They are not
    mailed if the owner merely replaces a working secret.
    """
    owner_id = member_id_of(caller)
    is_chair = owner_id is not None
    is_takeover = owner_id != owned.owner_id or owned.is_suspension_final
    owned.owner_id = owner_id
    owned.suspended_at = None
    owned.is_suspension_final = False
    chairs_to_mail = []
    if is_chair and is_takeover:
        chairs_to_mail = [chair_id for chair_id in list_chair_ids(session) if chair_id != owner_id]
    publish_change(session, name, change, owner_id, chairs_to_mail)


def record_change(session: Session, caller: Caller, name: str, change: Change) -> None:
    """Publish a change that the caller made, without mailing anybody about it."""
    publish_change(session, name, change, member_id_of(caller), [])


def publish_change(
    session: Session, name: str, change: Change, actor_id: UUID | None, chair_ids: list[UUID]
) -> None:
    """Publish that another system's access changed, for the audit log and for mail to chairs."""
    event = ConnectionChanged(
        change_id=uuid4(), name=name, change=change, actor_id=actor_id, chair_ids=chair_ids
    )
    outbox.append(session, event)


def lock_and_authorise(session: Session, caller: Caller, scopes: Iterable[str]) -> None:
    """Lock all connections, and raise Forbidden unless the caller may manage one with `scopes`.

    The code that suspends a former chair's connections takes the same lock. If the caller's role
    is ending just now, either that code runs first and this request is refused, or it runs
    afterwards and suspends what this request has created.
    """
    advisory_lock(session, AdvisoryLock.CONNECTIONS)
    check_manager(session, caller)
    _check_may_grant(caller, scopes)
    caller.require_recent_auth()


def _get_changeable(session: Session, caller: Caller, name: str) -> Connection:
    connection = get_connection(session, name)
    # Otherwise a chair could take over a connection with operator-only scopes.
    _check_may_grant(caller, connection.scopes.split())
    return connection


def _set_secret(session: Session, caller: Caller, connection: Connection, secret: str) -> None:
    connection.secret_digest = digest(secret)
    take_over(session, caller, connection, connection.name, "secret_replaced")
    revoke_connection_tokens(session, connection.name)


def _check_supplied_secret(caller: Caller, secret: str | None) -> None:
    is_chair = caller.person is not None
    if secret is not None and is_chair:
        raise invalid("secret", "Samtal generates the secret. Leave the field out.")


def _check_events_are_party_wide(events: str, unit: str) -> None:
    if events and unit != ROOT:
        raise invalid(
            "unit",
            "Feeds and queues have the events of all units, so a reader of events needs the unit "
            f"{ROOT}. For calls within one unit, add another connection.",
        )


def _check_may_grant(caller: Caller, scopes: Iterable[str]) -> None:
    reserved = sorted(set(scopes) & set(OPERATOR_SCOPES))
    if reserved and not has_operator_rights(caller):
        text = f"Only the operator manages a connection with {reserved[0]}. Ask them."
        raise Forbidden(text, missing_scope="ops")


def _join_events(scopes: Iterable[str], events: Iterable[str]) -> str:
    """Return the event types as one string, which is empty unless `scopes` has `events:read`."""
    return _join(events) if "events:read" in scopes else ""


def _join(names: Iterable[str]) -> str:
    return " ".join(sorted(set(names)))
