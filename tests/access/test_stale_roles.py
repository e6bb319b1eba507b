"""Access grants nothing new while its copy of the roles may be out of date, and still revokes."""

from collections.abc import Iterator
from contextlib import closing
from uuid import uuid4

import pytest
from sqlalchemy import delete

from infra.core.errors import DecodeError
from infra.database import Database
from infra.events import dead_letters
from tests.access.client import ok, signed_in
from tests.conftest import System


@pytest.fixture
def access(embedded: System) -> Iterator[Database]:
    home = embedded.running["access"].env["SAMTAL_HOME"]
    with closing(Database(f"sqlite:///{home}/access.db", "access")) as database:
        yield database
        with database.transaction() as session:
            session.execute(delete(dead_letters.DeadLetter))


def fail_event(database: Database, name: str) -> None:
    with database.transaction() as session:
        error = DecodeError("the data is wrong")
        dead_letters.store(session, "access", name.encode(), error, f"membership.{name}.v1")


def test_dead_letter_about_a_role_stops_grants_but_not_revocations(
    embedded: System, access: Database
) -> None:
    chair = signed_in(embedded, "chair", "SE")
    events = ["campaign.conversation_logged.v1"]
    name = f"atlas_{uuid4().hex}"
    rights = {"scopes": ["campaign:read", "metrics:read"], "unit": "SE"}
    path = f"/connections/{name}"
    webhook = {"url": "https://atlas.invalid/in", "events": events}
    fail_event(access, "unit_changed")
    ok(chair.call("POST", "access", "/connections", {"name": name, **rights}))
    ok(
        chair.call(
            "POST", "access", f"{path}/webhook", {**webhook, "events": ["campaign", "training"]}
        )
    )

    fail_event(access, "role_ended")

    grants = [
        ("POST", "/connections", {"name": "another", **rights}),
        ("PATCH", path, {"scopes": ["membership:read"]}),
        ("POST", f"{path}/secret", {}),
        ("POST", f"{path}/webhook", webhook),
        ("PUT", f"{path}/webhook", {**webhook, "events": ["membership"]}),
        ("PUT", f"{path}/webhook", {**webhook, "url": "https://other.invalid/"}),
        ("PUT", f"{path}/webhook", {**webhook, "header": {"name": "Key", "value": "new"}}),
        ("POST", f"{path}/webhook/secret", {"overlap_seconds": 0}),
        ("POST", "/invitations", {"member_id": chair.member_id}),
    ]
    for method, url, body in grants:
        assert chair.call(method, "access", url, body).status_code == 503, (method, url)
    narrowed = ok(chair.call("PUT", "access", f"{path}/webhook", webhook))
    assert [feed["source"] for feed in narrowed["feeds"]] == ["campaign"]
    ok(chair.call("DELETE", "access", f"{path}/webhook"))
    ok(chair.call("PATCH", "access", path, {"scopes": ["metrics:read"], "unit": "1280"}))
    assert chair.call("PATCH", "access", path, {"unit": "SE"}).status_code == 503
    ok(chair.call("DELETE", "access", path))
