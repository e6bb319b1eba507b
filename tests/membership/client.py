"""The HTTP client of membership's tests."""

from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import requests
from sqlalchemy import select

from infra.config.secrets import Secrets
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security import context
from infra.security.auth import Tokens
from infra.security.caller import NO_UNIT, Person
from infra.security.encryption import Cipher
from services.access.roles.scopes import scopes_of
from services.membership.importing.rows.working_row import Run
from services.membership.member_details.access_log import Access
from services.membership.member_details.index_keys import Vaults
from tests.membership.factories.imports import import_values
from tests.membership.factories.members import Row
from tests.support import fork_server
from tests.support.answer_links import database_of
from tests.support.process import DATA_KEY, TIMEOUT_SECONDS, TOKEN_KEY, ServiceProcess

WRITING = "membership:read membership:write"
PURPOSE = "Insyn"

CHAIR_SCOPES = "me membership:read membership:write membership:personal membership:appoint"


def token_of(subject: str, unit: str = "1280", scopes: str = WRITING) -> str:
    """Return a signed token for the given subject. It outlasts a run, so it can be a constant."""
    return Tokens(Secrets(token_key=TOKEN_KEY)).sign(subject, scopes, unit, 86400)


def token_of_role(role: str, unit: str = "1280") -> str:
    """Return a token with a role's scopes. Its subject is the role's name."""
    return token_of(role, unit, scopes_of([role]))


class Client(ServiceProcess):
    """A running membership service. The default token has all scopes, for the whole party."""

    @classmethod
    def of(cls, running: ServiceProcess) -> "Client":
        return cls(**vars(running))

    @classmethod
    def start(cls, home: Path, *args: Any, **options: Any) -> "Client":
        return cls.of(fork_server.start(["membership"], home, *args, **options))

    def send(
        self,
        method: str,
        path: str,
        body: Any = None,
        token: str | None = None,
        purpose: str | None = None,
    ) -> requests.Response:
        headers = {"Authorization": f"Bearer {token or self.token()}"}
        if purpose is not None:
            headers["X-Purpose"] = purpose
        url = self.url("membership") + path
        return self.http.request(method, url, json=body, headers=headers, timeout=TIMEOUT_SECONDS)

    def post(self, path: str, body: Any, token: str | None = None) -> tuple[int, Row]:
        """Return the status code and the JSON body."""
        response = self.send("POST", path, body, token)
        return response.status_code, response.json()

    def get(self, path: str, token: str | None = None, purpose: str | None = None) -> Any:
        """Assert status 200, and return the JSON body."""
        response = self.send("GET", path, None, token, purpose)
        assert response.status_code == 200, response.text
        return response.json()

    def with_purpose(
        self, path: str, body: Any = None, token: str | None = None, purpose: str | None = PURPOSE
    ) -> requests.Response:
        """Ask for personal data: with GET, or with POST if there is a body."""
        return self.send("GET" if body is None else "POST", path, body, token, purpose)

    def post_member(self, **changes: Any) -> Row:
        body = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital", "name": "Åsa Öberg"}
        status, member = self.post("/members", {**body, **changes})
        assert status == 201
        return member

    def sign_in(self, member: Row, unit: str = NO_UNIT, *roles: str) -> str:
        """Return the token of a new session. Without roles it opens only the member's own pages."""
        person = Person(UUID(member["id"]), uuid4(), roles, "SE" if roles else None, clock.now())
        return self.token(
            CHAIR_SCOPES if roles else "me", unit, subject=member["id"], person=person
        )

    def appoint(self, member: Row, unit: str, role: str) -> None:
        seat = {"member_id": member["id"], "unit": unit, "role": role, "started_on": "2025-01-01"}
        assert self.post("/roles", seat)[0] == 201

    def feed_head(self) -> int:
        """Return the number of events, including those not yet assigned a feed position."""
        feed = self.get("/events?limit=1")
        return int(feed["head"] + feed["pending"])

    def access_log(self, person_id: str) -> list[Row]:
        """Return the entries about an id, oldest first, from the service's database."""
        query = select(Access.__table__).filter_by(member_id=UUID(person_id)).order_by(Access.id)
        with closing(database_of(self, "membership")) as database, database.read_only() as session:
            return [row._asdict() for row in session.execute(query)]

    def readers(self, person_id: str) -> list[tuple[str, str]]:
        """Return `who` and `what` of each entry in the access log."""
        return [(entry["who"], entry["what"]) for entry in self.access_log(person_id)]

    def import_rows(self, *rows: Row, token: str | None = None, preview: bool = False) -> list[str]:
        """Return the rows' statuses. They skip the upload, which would take seconds."""
        caller = Tokens(Secrets(token_key=TOKEN_KEY)).caller(f"Bearer {token or self.token()}")
        about = context.NOTHING.of(caller.name, caller.unit, caller.person, caller.scopes)
        with closing(database_of(self, "membership")) as database, context.use_context(about):
            vault = Vaults(Cipher([DATA_KEY])).open(database, about.sender or "")
            with database.transaction() as session:
                tree = load_tree(session)
                can_access = partial(caller.can_access, tree)
                outcomes = import_values(Run(session, tree, vault, can_access, preview), *rows)
                if preview:
                    session.rollback()
        return [outcome.status for outcome in outcomes]
