"""The routes that manage connections, and those to which a connection sends its secret.

A route that grants access first calls `require_current_roles`, which waits for membership's latest
role events. Otherwise a chair who has just been removed could still create a secret. A route that
only takes access away skips the wait, so that it also works while membership is down.
"""

from urllib.parse import quote

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import UNCHANGED, Created
from infra.database.paging import Page
from infra.formats import json
from infra.programme.tree import KINDS, Tree, check_open_unit
from infra.service import http, timer
from infra.transport.http import RawResponse
from infra.validation.schema import EmptyRequest, from_attributes
from services.access.connections import goal_exports, oauth, schemas, use_cases
from services.access.connections.models import Connection
from services.access.connections.new_secrets import client_secret
from services.access.connections.schemas import ConnectionResponse
from services.access.dependencies import AccessBase
from services.access.members import owners
from services.access.sessions.tokens import check_can_sign
from services.access.webhooks.models import Webhook
from services.access.webhooks.permissions import check_party_wide


class ConnectionEntrypoints(AccessBase):
    @http("GET", "/connections", "access:settings")
    def list_connections(self, session: Session, tree: Tree) -> Page[ConnectionResponse]:
        """List the systems that may call Samtal, by name."""
        use_cases.check_manager(session, self.caller)
        connections = session.scalars(select(Connection).order_by(Connection.name))
        return Page([_describe(tree, connection) for connection in connections], None)

    @http("POST", "/connections", "access:settings", change_log_retention="short")
    def create_connection(
        self, tree: Tree, body: schemas.ConnectionRequest
    ) -> Created[schemas.NewConnection]:
        """Create a connection, which lets a system get tokens. Needs recent authentication.

        A chair who creates a connection is its owner. It is suspended when they lose the role.
        """
        check_open_unit(tree, body.unit, KINDS)
        self.require_current_roles()
        secret = client_secret(self.settings.secrets, self.caller, body.name, body.secret_id)
        with self.database.transaction() as session:
            created = use_cases.create_connection(session, self.caller, body, secret)
        described = _describe(tree, created.connection)
        shown = None if body.secret else created.secret
        response = from_attributes(schemas.NewConnection, described, secret=shown)
        return Created(response, is_new=created.is_new)

    @http("PATCH", "/connections/<name>", "access:settings", change_log_retention="short")
    def change_connection(
        self, tree: Tree, name: str, body: schemas.ConnectionPatch
    ) -> ConnectionResponse:
        """Change a connection's scopes or unit. Needs recent authentication.

        The change takes effect within a minute.
        """
        if body.unit is not None:
            check_open_unit(tree, body.unit, KINDS)
        with self.database.read_only() as session:
            use_cases.check_manager(session, self.caller)
            is_granting = use_cases.grants_more(tree, use_cases.get_connection(session, name), body)
        if is_granting:
            self.require_current_roles()
        with self.database.transaction() as session:
            connection = use_cases.change_connection(session, self.caller, name, body)
            if session.get(Webhook, name) is not None:
                check_party_wide(connection)
        return _describe(tree, connection)

    @http("POST", "/connections/<name>/secret", "access:settings", change_log_retention="short")
    def replace_connection_secret(
        self, name: str, body: schemas.NewSecretRequest
    ) -> schemas.ConnectionSecret:
        """Replace a connection's client secret and revoke its tokens. Needs recent authentication.

        The caller becomes the connection's owner, which lifts a suspension.
        """
        self.require_current_roles()
        secret = client_secret(self.settings.secrets, self.caller, name, body.id)
        with self.database.transaction() as session:
            use_cases.replace_secret(session, self.caller, name, secret)
        return schemas.ConnectionSecret(secret=secret)

    @http("DELETE", "/connections/<name>", "access:settings", change_log_retention="short")
    def revoke_connection(self, session: Session, name: str) -> EmptyRequest:
        """Revoke a system's access, within a minute. Needs recent authentication."""
        use_cases.revoke_connection(session, self.caller, name)
        return EmptyRequest()

    @http("POST", "/oauth/token", None, logs_only_failures=True)
    def issue_connection_token(
        self, session: Session, headers: schemas.ClientHeaders, parameters: dict[str, str]
    ) -> RawResponse:
        """Issue an OAuth 2 access token to another system, given its client id and secret."""
        check_can_sign(self.settings.secrets)
        reply = oauth.grant_token(session, self.tokens, headers.authorization, parameters)
        return RawResponse(
            json.dumps(reply.body), "application/json", reply.status, headers=reply.headers
        )

    @http("GET", "/exports/goals.csv", None)
    def fetch_goals(
        self, headers: schemas.ClientHeaders, parameters: dict[str, str]
    ) -> RawResponse:
        """Fetch `/goals.csv` from metrics, given a connection's id and secret as Basic."""
        return self._fetch_goal_export("goals.csv", headers.authorization, parameters)

    @http("GET", "/exports/goals.xlsx", None)
    def fetch_goal_workbook(
        self, headers: schemas.ClientHeaders, parameters: dict[str, str]
    ) -> RawResponse:
        """Fetch `/goals.xlsx` from metrics, given a connection's id and secret as Basic."""
        return self._fetch_goal_export("goals.xlsx", headers.authorization, parameters)

    @http("GET", "/exports/goals/<key>/series.csv", None)
    def fetch_goal_series(
        self, key: str, headers: schemas.ClientHeaders, parameters: dict[str, str]
    ) -> RawResponse:
        """Fetch a goal's `series.csv` from metrics, given a connection's id and secret as Basic."""
        path = f"goals/{quote(key)}/series.csv"
        return self._fetch_goal_export(path, headers.authorization, parameters)

    @timer(interval=5, eager=True, runs_after_leap=True)
    def sync_suspensions(self) -> bool:
        """Finalise suspensions, and suspend what lost its owner through a change of programme."""
        # A suspension becomes final after a minute, and no event marks that moment. Nor is there
        # an event when the operator edits the programme so that an owner's role is no longer a
        # chair's. This job catches both.
        with self.database.transaction() as session:
            has_changed = owners.sync_suspensions(session)
            # A transaction that changed nothing must not make the background loops poll faster.
            session.info[UNCHANGED] = not has_changed
        return False  # There is no next batch.

    def _fetch_goal_export(
        self, file_name: str, authorization: str, query: dict[str, str]
    ) -> RawResponse:
        check_can_sign(self.settings.secrets)
        with self.database.transaction() as session:
            token = goal_exports.token_for(session, self.tokens, authorization)
        response = goal_exports.fetch(f"{self.settings.url('metrics')}/{file_name}", query, token)
        return RawResponse(response.content, response.headers["Content-Type"], response.status_code)


def _describe(tree: Tree, connection: Connection) -> ConnectionResponse:
    scopes = connection.scopes.split()
    unit = tree.check_known(connection.unit)
    events = connection.events.split()
    return from_attributes(
        ConnectionResponse, connection, scopes=scopes, events=events, unit_name=unit.name
    )
