"""A batch of core events costs about as many statements as two, in the route and in every handler.

Add `-s` to see each step's statements and CPU time. The test uses PostgreSQL, because only there
does `executemany` cost a round trip for each row.
"""

import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet
from nameko.testing.services import worker_factory
from sqlalchemy import event
from sqlalchemy.engine.interfaces import ExecuteStyle

from infra.config import SERVICES
from infra.database import Database
from infra.domain.organisation.units import Units, VersionCache, load_tree
from infra.events import feed_table, outbox
from infra.events.event import type_of
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from infra.transport.http.batch import Batch
from samtal.installation.run import service_class
from services.membership.member_details.vault import BlindIndex, Vault
from tests.membership.factories.members import apply_units
from tests.membership.factories.prospects import create_prospect
from tests.servers import PostgresServer
from tests.support.databases import clone_database
from tests.support.handlers import subscription_of
from tests.training import factories as training

VAULT = Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for tests"))
CALLER = Caller("test", frozenset({"campaign:write"}), unit="SE", expires=0)
BRANCHES = [unit.code for unit in PROGRAMME.units if unit.kind == "branch"][:20]


class Installation:
    """All services in this process, without jobs, and what each step has cost them."""

    def __init__(self, server: PostgresServer) -> None:
        self.services = {name: self._start(server, name) for name in SERVICES}
        self.subscriptions = [subscription_of(s, s.database) for s in self.services.values()]
        self.positions = dict.fromkeys(SERVICES, 0)
        self.sent = 0
        self.statements: Counter[str] = Counter()
        self.seconds: dict[str, float] = defaultdict(float)

    def _start(self, server: PostgresServer, name: str) -> Any:
        database = Database(clone_database(server, f"cost_{uuid4().hex}", name), name)
        event.listen(database.engine, "before_cursor_execute", self._count, named=True)
        cls = service_class(name)
        service = worker_factory(cls, database=database, units=Units(), caller=CALLER)
        service.settings.is_demo = False
        if name == "membership":
            service.tree = VersionCache(load_tree)
            service.vaults.open.return_value = VAULT
            service.vaults.open_in.return_value = VAULT
        return service

    def _count(self, parameters: Any, context: Any, **_: Any) -> None:
        self.sent += len(parameters) if context.execute_style is ExecuteStyle.EXECUTEMANY else 1

    @contextmanager
    def _measure(self, step: str) -> Iterator[None]:
        sent = self.sent
        started = time.process_time()
        yield
        self.statements[step] += self.sent - sent
        self.seconds[step] += time.process_time() - started

    def post(self, service: str, route: str, items: list[dict[str, Any]]) -> None:
        with self._measure(route):
            response = getattr(self.services[service], route)(Batch(items=items))
        assert response.created == len(items), response.results
        self.settle(route)

    def settle(self, cause: str = "setup") -> None:
        """Deliver all events, and those that follow, in one batch for each type."""
        while batches := self._publish():
            for (source, event_type), entries in batches.items():
                for subscription in self.subscriptions:
                    if event_type in subscription.handlers:
                        with self._measure(f"{cause}: {event_type} in {subscription.name}"):
                            assert len(subscription.process_feed(source, entries)) == len(entries)

    def _publish(self) -> dict[tuple[str, str], list[feed_table.Entry]]:
        batches = defaultdict(list)
        for name, service in self.services.items():
            with service.database.transaction() as session:
                outbox.sequence(session, 5000)
                page = feed_table.read(session, self.positions[name], 5000)
            self.positions[name] = page.next
            for entry in page.entries:
                batches[name, type_of(name, entry.name)].append(entry)
        return batches


@pytest.fixture
def installation(databases: PostgresServer) -> Iterator[Installation]:
    installation = Installation(databases)
    with installation.services["membership"].database.transaction() as session:
        apply_units(session)
    installation.settle()
    yield installation
    for service in installation.services.values():
        service.database.close()


def report(installation: Installation, count: int) -> Counter[str]:
    """Send `count` of each core event, for up to 20 branches, days and courses."""
    kinds = min(count, len(BRANCHES))
    days = [clock.today() - timedelta(days=number) for number in range(kinds)]
    register = installation.services["membership"].database
    prospects = []
    sessions = []
    with installation.services["training"].database.transaction() as session:
        tree = load_tree(session)
        for unit, day in zip(BRANCHES, days, strict=False):
            course = training.course(session, tree)
            sessions.append(training.plan_day(session, tree, course, day, unit=unit).id)
            contact = {"email": f"{uuid4()}@example.org", "phone": None}
            prospects.append(create_prospect(register, VAULT, unit=unit, **contact).id)
    installation.settle()
    joins = []
    conversations = []
    completions = []
    for number in range(count):
        member_id = str(uuid4())
        unit = BRANCHES[number % kinds]
        on = str(days[number % kinds])
        person = {"id": member_id, "name": "Åsa Provgren", "email": f"{member_id}@example.org"}
        origin = {"prospect_id": str(prospects[number])} if number < kinds else {}
        joins.append(person | origin | {"unit": unit, "joined_on": on, "source": "digital"})
        conversations.append({"unit": unit, "held_on": on, "arena": "online"})
        session_id = str(sessions[number % kinds])
        completions.append({"member_id": member_id, "session_id": session_id, "completed_on": on})
    installation.statements = Counter()
    installation.seconds.clear()
    installation.post("membership", "join_batch", joins)
    installation.post("campaign", "log_conversations", conversations)
    installation.post("training", "complete_courses", completions)
    return installation.statements.copy()


def test_200_items_take_at_most_ten_more_statements_than_two(installation: Installation) -> None:
    report(installation, 2)  # This fills the caches.
    few = report(installation, 2)
    many = report(installation, 200)

    for step, seconds in installation.seconds.items():
        print(f"{few[step]:4} {many[step]:5} statements {seconds * 1000:6.0f} ms  {step}")
    assert "complete_courses: training.obligation_met.v1 in metrics" in many
    assert {step: extra for step, extra in (many - few).items() if extra > 10} == {}
