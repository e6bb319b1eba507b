"""Each service stores the same data, in whatever order and batches its events arrive.

Some effects are final by design, so the history gives no seat to the members concerned: a member
who rejoins does not get seats back, and a void cannot restore what was erased with the
surviving member while the void was missing.
"""

import json
import shutil
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from random import Random
from uuid import UUID

import pytest
from sqlalchemy import inspect, select, text
from sqlalchemy.orm import Session

from infra.config import SERVICES
from infra.database import Base, Database
from infra.domain.organisation import units
from infra.domain.organisation.units import load_tree
from infra.events.event import type_of
from infra.events.feed_table import Entry
from infra.localisation import clock
from services.mail.preferences.preferences import save_preferences
from services.membership.register.correspondence.recipients import address_id
from tests.campaign.factories import activities
from tests.campaign.factories.organisation import add_sample_units
from tests.contract import history
from tests.contract.subscribers import VAULT, new_service
from tests.membership.factories.members import apply_units, create_member
from tests.membership.factories.prospects import create_prospect
from tests.support.databases import new_database
from tests.support.example_counts import examples
from tests.support.handlers import subscription_of
from tests.training import factories as training

pytestmark = pytest.mark.slow

Batch = Sequence[tuple[str, Entry]]

IGNORED = {
    "outbox": "a service publishes the steps that it takes, and another order has other steps",
    "tree_version": "it counts the batches that changed units, to invalidate caches",
    "activity.seat_changes": "it counts the published steps",
    "course_session.seat_changes": "it counts the published steps",
    "obligation.version": "it counts the published steps",
    "scoreboard_version": "it is random, and only invalidates caches",
    "delivery.id": "it is random",
    "invitation.id": "it is random",
    "signup.number": "sign-ups are numbered in the order of their arrival",
    "former_member.merged_on": "a merge that arrives after its void or an erasure sets no day",
    "unit.successor": "a merge that arrives before the unit's registration has no row to mark",
}
"""The tables and columns that may differ, each with its reason."""

PASSED_THROUGH = f"'{history.SECOND.hex}', '{history.NAMESAKE.hex}'"
"""The members who can hold another's records for a while, and are then merged themselves."""

IGNORED_ROWS = {
    # A counter of zero means the same as no row.
    "day_counter": "value = 0 AND own = 0",
    "year_counter": "value = 0",
    # If the event that ends something arrives first, it is not stored, or stored without details.
    "counted_role": "started_on IS NULL",
    "elected_office": "started_on IS NULL",
    "known_role": f"member_id = '{history.REINSTATED.hex}' AND unit = 'SE' AND ended_on NOT NULL",
    "invitation": "member_id IN (SELECT member_id FROM known_role WHERE ended_on NOT NULL)",
    "obligation": "kind = 'leader_education' AND status = 'cancelled'",
    "signup": "public AND status = 'cancelled'",
    "delivery": "state = 'suppressed'",
    # Records skip a member in a chain of merges, if that member's own merge arrives first.
    "moved_record": f"member_id IN ({PASSED_THROUGH})",
    # So do opt-outs. A void also leaves the opt-outs that its merge copied, if that came first.
    "choice": f"person_id IN ({PASSED_THROUGH}, '{history.NAMESAKES_TWIN.hex}')",
}
"""SQL conditions for the rows that may differ, by table."""


def store_own_records(service: str, database: Database) -> dict[UUID, UUID]:
    """Store what the service's own routes did before the history. Returns e-mail address ids."""
    with database.transaction() as session:
        if service == "membership":
            apply_units(session)
        elif service == "mail":
            for person_id in (history.JOINING, history.FIRST, history.WRONG_WAY, history.ERASED):
                save_preferences(session, person_id, {"mailings": False})
        elif service in ("campaign", "training"):
            store_seats(service, session)
    if service != "membership":
        return {}
    people = [
        create_member(database, VAULT, id=history.MOVER),
        create_member(database, VAULT, id=history.RETURNER),
        create_prospect(database, VAULT, id=history.WITHDRAWN),
    ]
    return {person.id: address_id(person.id, person.email_index) for person in people}


def store_seats(service: str, session: Session) -> None:
    """Give members seats in an activity or a course session, in the branch that is later merged."""
    members = [history.REINSTATED, history.FIRST, history.WRONG_WAY, history.ERASED_TWIN]
    start = clock.now() + timedelta(days=9)
    values = {"unit": "1281", "starts_at": start, "ends_at": start + timedelta(hours=2)}
    if service == "campaign":
        add_sample_units(session)
        activity = activities.make_activity(session, id=history.ACTIVITY, **values)
        for member_id in members:
            activities.sign_up(session, activity, member_id=member_id)
    else:
        units.apply_unit_events(session, training.UNITS)
        tree = load_tree(session)
        course = training.course(session, tree)
        planned = training.plan(session, tree, course, id=history.COURSE_SESSION, **values)
        training.join(session, *members, history.UNMERGED)
        training.enrol(session, planned, *members, history.UNMERGED)


def rows_after(service: str, template: Path, batches: Sequence[Batch]) -> Counter[str]:
    """Handle the batches in a copy of the database, and return the rows of all its tables."""
    file = shutil.copy(template, template.with_name("copy.db"))
    with closing(Database(f"sqlite:///{file}", service)) as database:
        subscription = subscription_of(new_service(service), database)
        for batch in batches:
            subscription.handle([subscription.read(entry.body) for _, entry in batch])
        with database.read_only() as session:
            assert session.execute(text("SELECT * FROM dead_letter")).all() == []
            return Counter(read_rows(session))


def read_rows(session: Session) -> Iterator[str]:
    stored = Base.metadata.tables.keys() & inspect(session.connection()).get_table_names()
    for name in stored - IGNORED.keys():
        columns = [column for column in Base.metadata.tables[name].c if str(column) not in IGNORED]
        compared_condition = text(f"({IGNORED_ROWS.get(name, 'FALSE')}) IS NOT TRUE")
        for row in session.execute(select(*columns).where(compared_condition)).mappings():
            yield f"{name} {json.dumps(dict(row), default=str, sort_keys=True)}"


def deliveries(entries: Batch) -> Iterator[tuple[str, list[Batch]]]:
    """Yield named ways to deliver the events: two extremes, and then random ones."""
    yield "one batch", [entries]
    yield "backwards", [[entry] for entry in reversed(entries)]
    for seed in range(examples(24)):
        chance = Random(seed)
        waiting = [*entries, *chance.sample(entries, len(entries) // 5)]
        chance.shuffle(waiting)
        size = chance.choice((2, 5, 20))
        yield f"seed {seed}", [waiting[at : at + size] for at in range(0, len(waiting), size)]


@pytest.mark.parametrize("service", SERVICES)
def test_order_duplicates_and_batches_do_not_change_what_is_stored(
    service: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    template = tmp_path / "template.db"
    with closing(new_database(f"sqlite:///{template}", service)) as database:
        address_ids = store_own_records(service, database)
        types = subscription_of(new_service(service), database).handlers.keys()
    party = history.party_history(clock.now(), address_ids)
    monkeypatch.setattr(clock, "now", lambda: party.time)
    entries = [(source, e) for source, e in party.entries if type_of(source, e.name) in types]
    missing = types - {type_of(source, entry.name) for source, entry in entries}
    assert not missing, "Add these events to tests/contract/history.py."

    expected = rows_after(service, template, [[entry] for entry in entries])

    differences = {}
    for name, batches in deliveries(entries):
        rows = rows_after(service, template, batches)
        differences |= {f"{row} is missing": name for row in expected - rows}
        differences |= {f"{row} is extra": name for row in rows - expected}
    assert not differences, "\n".join(
        f"{row} ({name})" for row, name in sorted(differences.items())
    )
