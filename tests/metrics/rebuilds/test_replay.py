"""Tests that a rebuild from the feeds reproduces the counters, even with live traffic."""

import random
import threading
from collections.abc import Callable, Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import inspect, text
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import AdvisoryLock, Database, advisory_lock
from infra.events import inbox, losses
from infra.events.feed import END_OF_FEED
from infra.localisation import clock
from services.metrics.goals.statuses import GoalStatus
from services.metrics.rebuilds import models
from services.metrics.rebuilds.models import Rebuild
from services.metrics.rebuilds.shadow_database import ShadowDatabase
from services.metrics.rebuilds.use_cases import Rebuilds
from tests.infra.fake_subscriber import handle_messages
from tests.metrics.factories import run_inline, unit_data
from tests.metrics.feeds import Metrics, rows
from tests.servers import PostgresServer
from tests.support.databases import clone_database, new_database

pytestmark = pytest.mark.slow

UNITS = ("SE", "north", "south", "1001", "1002", "2001", "1001-a")
PARENTS = (None, "SE", "SE", "north", "north", "south", "1001")
ARENAS = ("door", "phone", "online")


@pytest.fixture(params=["sqlite", "postgresql"])
def empty_metrics(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Metrics]:
    """A metrics service on an empty database, parametrised over SQLite and PostgreSQL."""
    if request.param == "sqlite":
        url = f"sqlite:///{tmp_path}/metrics.db"
    else:
        server: PostgresServer = request.getfixturevalue("databases")
        name = f"rebuilt_{uuid4().hex[:12]}"
        url = clone_database(server, name, "metrics")
    database = new_database(url, "metrics")
    yield Metrics(database)
    database.close()


FEEDS_ALONE = pytest.mark.parametrize("empty_metrics", ["sqlite"], indirect=True)
"""Marks tests that behave the same on SQLite and PostgreSQL."""


@pytest.fixture(autouse=True)
def small_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make rebuilds read the feeds in small pages, without pauses."""
    monkeypatch.setattr("services.metrics.rebuilds.replay.BATCH_SIZE", 50)
    monkeypatch.setattr("services.metrics.rebuilds.job.ROWS_PER_READ", 50)
    monkeypatch.setattr("services.metrics.rebuilds.replay.BATCH_PAUSE_SECONDS", 0.0)


def day(rng: random.Random) -> str:
    return (date(2025, 6, 1) + timedelta(days=rng.randrange(500))).isoformat()


def publish_units(metrics: Metrics) -> None:
    for code, parent in zip(UNITS, PARENTS, strict=True):
        metrics.feeds["membership"].publish("unit_registered", unit_data(code, parent))


def publish_random_events(metrics: Metrics, count: int, seed: int) -> None:
    """Publish random events of all kinds, followed by one unit move.

    `count` is the number of iterations. Each iteration publishes several events.
    """
    rng = random.Random(seed)
    members = metrics.feeds["membership"]
    campaign = metrics.feeds["campaign"]
    for _ in range(count):
        place = rng.choice(UNITS)
        when = day(rng)
        members.publish("member_joined", {"unit": place, "joined_on": when, "source": "digital"})
        members.publish("member_welcomed", {"unit": place, "joined_on": when})
        report = {"unit": place, "arena": rng.choice(ARENAS), "held_on": when, "count": 3}
        campaign.publish("conversation_logged", report)
        if rng.random() < 0.2:
            campaign.publish("conversation_voided", report)
            left = {"unit": place, "left_on": when, "reason": "unpaid"}
            members.publish("member_left", left)
            moved = {"from_unit": place, "to_unit": rng.choice(UNITS), "on": when}
            members.publish("member_transferred", moved)
            publish_tasks(metrics, rng)
        publish_obligation(metrics, rng)
    members.publish(
        "unit_changed", unit_data("1001", rng.choice(("north", "south")), seed, "2026-01-05")
    )


def publish_tasks(metrics: Metrics, rng: random.Random) -> None:
    """Publish random events about officer roles, training offers and commitments."""
    feed = metrics.feeds["membership"]
    member = str(UUID(int=rng.randrange(20)))
    for role in ("union_leader", "elected_office"):
        task = {"role_id": str(uuid4()), "member_id": member, "role": role}
        task["unit"] = rng.choice(UNITS)
        feed.publish("role_started", {**task, "started_on": day(rng)})
        if rng.random() < 0.5:
            feed.publish("role_ended", {**task, "ended_on": day(rng)})
    done = {"unit": rng.choice(UNITS), "key": "campaign.run", "fulfilled_on": day(rng)}
    feed.publish("commitment_fulfilled", done)
    base = {"obligation_id": str(uuid4()), "member_id": member, "unit": "1001", "version": 2}
    offered = {**base, "kind": "leader_education", "offered_on": day(rng)}
    metrics.feeds["training"].publish("obligation_met", offered)


def publish_obligation(metrics: Metrics, rng: random.Random) -> None:
    base = {"obligation_id": str(uuid4()), "member_id": str(uuid4()), "kind": "academy"}
    base["unit"] = rng.choice(UNITS)
    opened = {**base, "due_on": day(rng), "version": 1}
    metrics.feeds["training"].publish("obligation_opened", opened)
    if rng.random() < 0.5:
        met = {**opened, "on_time": rng.random() < 0.5, "version": 2}
        metrics.feeds["training"].publish("obligation_met", met)


def count_live(metrics: Metrics, event_count: int) -> Metrics:
    publish_units(metrics)
    publish_random_events(metrics, event_count, seed=2)
    metrics.deliver()
    return metrics


@pytest.fixture
def counted(empty_metrics: Metrics) -> Metrics:
    """A metrics service that has handled 200 rounds of random events."""
    return count_live(empty_metrics, 200)


@pytest.fixture
def briefly_counted(empty_metrics: Metrics) -> Metrics:
    """A metrics service with only a few pages of events, which is enough for most tests."""
    return count_live(empty_metrics, 50)


def rebuilds(metrics: Metrics) -> Rebuilds:
    """Return a rebuild runner whose `begin` blocks until the rebuild has finished."""
    return Rebuilds(metrics.database, metrics.plan, run_inline)


def rebuild(metrics: Metrics) -> Rebuild:
    """Run a rebuild and return its final status."""
    result = rebuilds(metrics)
    result.begin(uuid4())
    return result.status()


def assert_done(status: Rebuild) -> None:
    assert status.state == "done"
    assert status.error is None


def expected_rows(metrics: Metrics, tmp_path: Path) -> dict[str, Any]:
    """Return the rows of a fresh database that has handled all published events."""
    database = new_database(f"sqlite:///{tmp_path}/truth.db", "metrics")
    other = Metrics(database)
    other.feeds = metrics.feeds
    other.deliver()
    result = rows(database)
    database.close()
    return result


def damage(metrics: Metrics) -> None:
    with metrics.database.transaction() as session:
        for statement in (
            "UPDATE day_counter SET value = value + 1 WHERE unit = 'SE'",
            "DELETE FROM year_counter WHERE unit = 'north'",
            "INSERT INTO year_counter VALUES ('nowhere', 'members', 2025, 7)",
            "UPDATE counted_obligation SET version = 9, kind = 'other'",
            "DELETE FROM metrics_unit_version WHERE unit = '1001-a'",
            "UPDATE unit SET name = 'wrong' WHERE code = 'south'",
        ):
            session.execute(text(statement))


def test_rebuild_reproduces_every_row(counted: Metrics) -> None:
    before = rows(counted.database)
    assert len(before["day_counter"]) > 1000
    status = rebuild(counted)
    assert_done(status)
    assert rows(counted.database) == before
    heads = {name: len(feed.entries) for name, feed in counted.feeds.items()}
    assert {s["source"]: (s["position"], s["head"]) for s in status.sources} == {
        name: (head, head) for name, head in heads.items()
    }
    assert status.finished_at >= status.started_at


@FEEDS_ALONE
def test_rebuild_repairs_corrupted_rows(briefly_counted: Metrics) -> None:
    before = rows(briefly_counted.database)
    damage(briefly_counted)
    assert rows(briefly_counted.database) != before
    assert_done(rebuild(briefly_counted))
    assert rows(briefly_counted.database) == before


@FEEDS_ALONE
def test_table_of_a_new_counter_is_rebuilt_without_being_listed(
    empty_metrics: Metrics, monkeypatch: pytest.MonkeyPatch
) -> None:
    with empty_metrics.database.transaction() as session:
        session.add(GoalStatus(unit="SE", year=2026, goal="members", status="met", version=1))
    publish_units(empty_metrics)
    assert_done(rebuild(empty_metrics))
    assert rows(empty_metrics.database, GoalStatus) != {"goal_status": []}

    # A really new table would need a migration, so an existing model poses as a new counter's.
    monkeypatch.setattr(GoalStatus, "__module__", "services.metrics.counting.new_counter")
    assert_done(rebuild(empty_metrics))
    assert rows(empty_metrics.database, GoalStatus) == {"goal_status": []}


@FEEDS_ALONE
def test_new_events_are_counted_correctly_after_rebuild_repairs_data(
    briefly_counted: Metrics, tmp_path: Path
) -> None:
    damage(briefly_counted)
    started_again = Metrics(briefly_counted.database)
    started_again.feeds = briefly_counted.feeds
    started_again.delivered = briefly_counted.delivered
    # The restarted service caches the corrupted unit history, and must reload it after the rebuild.
    publish_random_events(started_again, 20, seed=3)
    started_again.deliver()
    assert_done(rebuild(started_again))
    publish_random_events(started_again, 20, seed=4)
    started_again.deliver()
    assert rows(briefly_counted.database) == expected_rows(briefly_counted, tmp_path)


@FEEDS_ALONE
def test_event_delivered_after_rebuild_is_not_counted_twice(
    empty_metrics: Metrics, tmp_path: Path
) -> None:
    publish_units(empty_metrics)
    publish_random_events(empty_metrics, 120, seed=2)
    empty_metrics.deliver(limit=70)
    assert_done(rebuild(empty_metrics))
    expected = expected_rows(empty_metrics, tmp_path)
    assert rows(empty_metrics.database) == expected
    empty_metrics.deliver()
    assert rows(empty_metrics.database) == expected


@FEEDS_ALONE
def test_live_events_during_rebuild_are_counted_exactly_once(
    counted: Metrics, tmp_path: Path
) -> None:
    rounds = iter(range(3, 15))

    def go_on(_: int) -> None:
        seed = next(rounds, None)
        if seed is not None:
            publish_random_events(counted, 15, seed)
            # Deliver only some of the events now, and leave the rest for the next round.
            counted.deliver(limit=20)

    for feed in counted.feeds.values():
        feed.before_read = go_on
    assert_done(rebuild(counted))
    for feed in counted.feeds.values():
        feed.before_read = lambda _: None
    counted.deliver()
    assert rows(counted.database) == expected_rows(counted, tmp_path)


@FEEDS_ALONE
def test_rebuild_includes_events_handled_just_before_table_swap(
    briefly_counted: Metrics, tmp_path: Path
) -> None:
    seeds = iter(range(3, 100))

    def go_on(after: int) -> None:
        if after == END_OF_FEED:
            publish_random_events(briefly_counted, 5, next(seeds))
            briefly_counted.deliver()

    # The rebuild checks the training feed last, so these events arrive after it has checked the
    # other feeds.
    briefly_counted.feeds["training"].before_read = go_on
    assert_done(rebuild(briefly_counted))
    assert rows(briefly_counted.database) == expected_rows(briefly_counted, tmp_path)


def test_live_batch_waits_for_table_swap(
    briefly_counted: Metrics, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    counting = threading.Thread(target=briefly_counted.deliver)
    replace_live_tables = ShadowDatabase.replace_live_tables

    def meanwhile(self: ShadowDatabase, session: Session, models: Any) -> None:
        publish_random_events(briefly_counted, 5, seed=3)
        counting.start()
        counting.join(0.5)
        assert counting.is_alive(), "it waits"
        replace_live_tables(self, session, models)

    monkeypatch.setattr(ShadowDatabase, "replace_live_tables", meanwhile)
    assert_done(rebuild(briefly_counted))
    counting.join()
    assert rows(briefly_counted.database) == expected_rows(briefly_counted, tmp_path)


@pytest.mark.parametrize("empty_metrics", ["postgresql"], indirect=True)
def test_rebuild_does_not_wait_for_the_locks_of_live_handlers(briefly_counted: Metrics) -> None:
    before = rows(briefly_counted.database)
    with briefly_counted.database.transaction() as session:
        advisory_lock(session, AdvisoryLock.COMMITMENT_COUNTS)
        advisory_lock(session, AdvisoryLock.OFFICER_COUNTS)
        assert_done(rebuild(briefly_counted))
    assert rows(briefly_counted.database) == before


def test_repeated_rebuilds_under_live_traffic_keep_counters_correct(
    counted: Metrics, tmp_path: Path
) -> None:
    done = threading.Event()

    def keep_counting() -> None:
        for seed in range(3, 18):
            publish_random_events(counted, 10, seed)
            counted.deliver()
        done.set()

    live = threading.Thread(target=keep_counting)
    live.start()
    status = rebuild(counted)
    while not done.is_set():
        status = rebuild(counted)
    live.join()
    assert_done(status)
    assert rows(counted.database) == expected_rows(counted, tmp_path)


@FEEDS_ALONE
def test_rebuild_reproduces_counters_after_shuffled_and_duplicate_events(
    empty_metrics: Metrics, tmp_path: Path
) -> None:
    publish_units(empty_metrics)
    publish_random_events(empty_metrics, 100, seed=2)
    mixed = [entry for feed in empty_metrics.feeds.values() for entry in feed.entries] * 2
    random.Random(4).shuffle(mixed)
    empty_metrics.handle(mixed)
    before = rows(empty_metrics.database)
    assert_done(rebuild(empty_metrics))
    assert rows(empty_metrics.database) == before == expected_rows(empty_metrics, tmp_path)


def test_concurrent_rebuild_is_refused_on_any_replica(
    briefly_counted: Metrics,
) -> None:
    replica = Database(
        briefly_counted.database.engine.url.render_as_string(hide_password=False), "metrics"
    )
    other = Rebuilds(replica, briefly_counted.plan, run_inline)
    seen: list[str] = []

    def ask(_: int) -> None:
        for result in (rebuilds(briefly_counted), other):
            with pytest.raises(Conflict):
                result.begin(uuid4())
            seen.append(result.status().state)

    briefly_counted.feeds["campaign"].before_read = ask
    assert_done(rebuild(briefly_counted))
    assert set(seen) == {"running"}
    briefly_counted.feeds["campaign"].before_read = lambda _: None
    assert_done(rebuild(briefly_counted))
    replica.close()


@FEEDS_ALONE
def test_rebuild_request_with_same_id_is_idempotent(briefly_counted: Metrics) -> None:
    result = rebuilds(briefly_counted)
    key = uuid4()
    assert result.begin(key).is_new
    again = result.begin(key)
    assert again.value.id == key
    assert again.value.state == "done"
    assert again.is_new is False


def test_state_is_idle_before_first_rebuild(empty_metrics: Metrics) -> None:
    assert rebuilds(empty_metrics).status().state == "idle"


def test_crashed_rebuild_does_not_block_next_rebuild(
    briefly_counted: Metrics,
) -> None:
    before = rows(briefly_counted.database)
    dead = UUID(int=1)
    with briefly_counted.database.transaction() as session:
        models.begin(session, dead)
    ShadowDatabase(briefly_counted.database, dead.hex).create()
    status = rebuilds(briefly_counted).status()
    assert status.state == "failed"
    assert status.error == models.PROCESS_GONE
    assert_done(rebuild(briefly_counted))
    assert rows(briefly_counted.database) == before
    assert leftover_tables(briefly_counted.database) == []


def leftover_tables(database: Database) -> list[str]:
    """Return the names of leftover shadow databases or schemas."""
    if database.is_sqlite:
        path = Path(database.engine.url.database or "")
        return [result.name for result in path.parent.glob("*rebuild_*")]
    with database.engine.connect() as connection:
        schemas = inspect(connection).get_schema_names()
    return [name for name in schemas if name.startswith("rebuild_")]


def assert_rebuild_fails(counted: Metrics, why: str, *, spoil: Callable[[], object]) -> None:
    """Assert that a rebuild fails and leaves the counters unchanged.

    `spoil` is called first to set up the failure. `why` is text that the error message must
    contain.
    """
    spoil()
    before = rows(counted.database)
    status = rebuild(counted)
    assert status.state == "failed"
    assert why in status.error
    assert rows(counted.database) == before
    assert leftover_tables(counted.database) == []


@FEEDS_ALONE
def test_rebuild_fails_if_counted_event_cannot_be_replayed(
    briefly_counted: Metrics,
) -> None:
    kind = "campaign.conversation_voided.v1"
    assert_rebuild_fails(
        briefly_counted,
        "could not be counted again: RuntimeError in tests.",
        spoil=lambda: briefly_counted.failing_once(kind, RuntimeError("broken since")),
    )


@FEEDS_ALONE
def test_unexpected_rebuild_error_is_stored_without_its_text(briefly_counted: Metrics) -> None:
    def fail(_: int) -> None:
        raise LookupError("Ulf Provsson")

    briefly_counted.feeds["training"].before_read = fail
    error = rebuild(briefly_counted).error
    assert error.startswith(f"LookupError in {__name__}.fail:")
    assert "Provsson" not in error


@FEEDS_ALONE
def test_rebuild_skips_event_that_failed_on_original_delivery(empty_metrics: Metrics) -> None:
    kind = "campaign.conversation_voided.v1"
    good = empty_metrics.failing_once(kind, RuntimeError("broken"))
    publish_units(empty_metrics)
    publish_random_events(empty_metrics, 30, seed=2)
    empty_metrics.deliver()
    before = rows(empty_metrics.database)
    assert_done(rebuild(empty_metrics))
    assert rows(empty_metrics.database) == before
    empty_metrics.subscription.add(good)
    assert_done(rebuild(empty_metrics))
    assert rows(empty_metrics.database) != before


@FEEDS_ALONE
def test_rebuild_fails_if_counted_events_are_missing_from_feed(
    briefly_counted: Metrics,
) -> None:
    assert_rebuild_fails(
        briefly_counted,
        "samtal finish-restore",
        spoil=briefly_counted.feeds["campaign"].entries.pop,
    )


@FEEDS_ALONE
def test_rebuild_fails_if_feed_loses_events_midway(
    briefly_counted: Metrics,
) -> None:
    feed = briefly_counted.feeds["campaign"]

    def restore(after: int) -> None:
        if after == 50:
            feed.epoch = "second"

    def spoil() -> None:
        feed.before_read = restore

    assert_rebuild_fails(briefly_counted, "new epoch", spoil=spoil)


@FEEDS_ALONE
def test_rebuild_continues_in_a_new_epoch_that_has_lost_nothing(briefly_counted: Metrics) -> None:
    feed = briefly_counted.feeds["campaign"]

    def restart(after: int) -> None:
        if after == 50:
            feed.epoch = "second"
            feed.ends = {"first": len(feed.entries)}

    feed.before_read = restart
    before = rows(briefly_counted.database)
    assert_done(rebuild(briefly_counted))
    assert feed.epoch == "second"
    assert rows(briefly_counted.database) == before


@FEEDS_ALONE
def test_rebuild_fails_if_live_handling_enters_an_epoch_that_the_replay_never_saw(
    empty_metrics: Metrics,
) -> None:
    publish_units(empty_metrics)
    empty_metrics.deliver()
    campaign = empty_metrics.feeds["campaign"]
    report = {"unit": "1001", "arena": "door", "held_on": "2026-03-03", "count": 5}

    def count_report_in_new_epoch() -> None:
        campaign.epoch = "second"
        campaign.publish("conversation_logged", report)
        empty_metrics.deliver()

    # The rebuild reads training's empty feed twice: at its start, and last of all before the swap.
    on_read = iter([lambda: None, count_report_in_new_epoch])
    empty_metrics.feeds["training"].before_read = lambda _: next(on_read)()

    status = rebuild(empty_metrics)

    assert status.state == "failed"
    assert "campaign began a new epoch" in status.error
    assert ("1001", "conversations.door", 2026, 5) in rows(empty_metrics.database)["year_counter"]


@FEEDS_ALONE
def test_rebuild_fails_if_source_is_unreachable(
    briefly_counted: Metrics, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.metrics.rebuilds.replay.BACKOFF_SECONDS", (0.0,))

    def refuse(_: int) -> None:
        raise ConnectionError("nobody answers")

    def spoil() -> None:
        briefly_counted.feeds["training"].before_read = refuse

    assert_rebuild_fails(briefly_counted, "feed of training can't be read", spoil=spoil)


def test_stopped_rebuild_changes_nothing(briefly_counted: Metrics) -> None:
    rebuilder = rebuilds(briefly_counted)

    def stop(_: int) -> None:
        rebuilder.stop()

    briefly_counted.feeds["campaign"].before_read = stop
    damage(briefly_counted)
    before = rows(briefly_counted.database)
    rebuilder.begin(uuid4())
    assert rebuilder.status().state == "failed"
    assert rows(briefly_counted.database) == before


@FEEDS_ALONE
def test_events_from_old_epoch_are_still_deduplicated_after_rebuild(
    briefly_counted: Metrics,
) -> None:
    lost = [
        entry.body.replace(b'"first"', b'"lost"')
        for entry in briefly_counted.feeds["campaign"].entries
    ]
    handle_messages(briefly_counted.subscription, lost)
    assert_done(rebuild(briefly_counted))
    expected = rows(briefly_counted.database)
    handle_messages(briefly_counted.subscription, lost)
    assert rows(briefly_counted.database) == expected
    with briefly_counted.database.read_only() as session:
        assert ("campaign", "lost") in inbox.last_positions(session, "metrics")


@FEEDS_ALONE
def test_counters_are_rebuilt_once_after_counted_events_were_lost(empty_metrics: Metrics) -> None:
    metrics = empty_metrics
    campaign = empty_metrics.feeds["campaign"]
    runner = rebuilds(metrics)
    publish_units(metrics)
    metrics.deliver()
    before = rows(metrics.database)["year_counter"]
    report = {"unit": "1001", "arena": "door", "online": False, "held_on": "2026-03-03", "count": 5}
    campaign.publish("conversation_logged", {"conversation_id": uuid4(), **report})
    metrics.deliver()
    assert rows(metrics.database)["year_counter"] != before
    with metrics.database.transaction() as session:
        place = {"source": "campaign", "epoch": campaign.epoch, "after": 0}
        session.add(losses.EventLoss(**place, count=1, acknowledged=0, found_at=clock.now()))
    campaign.entries = []
    campaign.epoch = "second"

    runner.begin_after_loss()
    runner.begin_after_loss()

    assert rows(metrics.database)["year_counter"] == before
    assert runner.status().number == 1
    assert runner.status().state == "done"
