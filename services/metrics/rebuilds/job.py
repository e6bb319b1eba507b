"""Rebuilds the counters by replaying all events into a temporary "shadow" database.

A feed is a service's stored events, in the order of their positions. It begins a new epoch after a
failover or a restore, since the same positions may then hold other events.

1. Each service's feed of events is replayed, while the live service keeps handling new events.
2. Live handling is paused, and the replay catches up with it.
3. In the same transaction, the rebuilt tables replace the live ones (the "swap"). The shadow
   database's markers, which record the events that it has handled, are added to the live markers.

For example, step 1 replays campaign's feed up to position 500. By the pause, the live service has
handled 503, and the feed ends at 510. Step 2 reads one more page, and so counts 501 to 510. Step 3
marks them as handled, so the live service skips 504 to 510 when they are delivered.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Base
from infra.domain.organisation import units
from infra.domain.organisation.units import Unit
from infra.events import inbox, losses
from infra.events.dead_letters import DeadLetter
from infra.events.feed import Feed
from infra.events.inbox import ProcessedEvents, SourceEpoch
from infra.events.subscription import Subscription
from services.metrics import counting
from services.metrics.counting.counters import Verification
from services.metrics.counting.scoreboard_versions import ScoreboardVersion
from services.metrics.rebuilds import models
from services.metrics.rebuilds.replay import RebuildFailed, Replay
from services.metrics.rebuilds.shadow_database import ShadowDatabase, shadow_database

KEPT_MODELS = (ScoreboardVersion, Verification)
"""The models in `counting/` whose rows do not follow from events, so a rebuild keeps them."""

ROWS_PER_READ = 1000


@dataclass(frozen=True)
class Plan:
    """What is needed to rebuild the counters by replaying events.

    `live` is the running event subscription, and `feeds` are read in order.
    """

    live: Subscription
    feeds: Mapping[str, Feed]


def rebuilt_models() -> list[type[Base]]:
    """Return the models whose tables a rebuild replaces: the units, and those in `counting/`.

    A new counter's table is therefore rebuilt without being listed anywhere.
    """
    counting_models = [
        mapper.class_
        for mapper in Base.registry.mappers
        if mapper.class_.__module__.startswith(f"{counting.__name__}.")
        and mapper.class_ not in KEPT_MODELS
    ]
    return [Unit, *sorted(counting_models, key=lambda model: model.__tablename__)]


class RebuildJob:
    def __init__(
        self, rebuild_id: UUID, plan: Plan, raise_if_cancelled: Callable[[], None]
    ) -> None:
        self._id = rebuild_id
        self._plan = plan
        self._live_database = plan.live.database
        self._replay = Replay(plan.feeds, raise_if_cancelled)

    def run(self) -> None:
        """Rebuild the tables, or raise and change nothing."""
        live = self._plan.live
        with self._live_database.read_only() as session:
            epochs_at_start = set(inbox.last_positions(session, live.name))
            # A loss is a run of events that were counted, but that their feed no longer has.
            losses_at_start = losses.unacknowledged(session)
        self._replay.open_feeds()
        with shadow_database(self._live_database, self._id.hex) as shadow:
            shadow_subscription = replace(
                live, name=f"{live.name}.rebuild", database=shadow.database
            )
            self._replay.run_until_nearly_current(shadow_subscription, self._save_progress)
            self._swap(shadow, shadow_subscription, epochs_at_start, losses_at_start)

    def _save_progress(self) -> None:
        with self._live_database.transaction() as session:
            models.record_progress(session, self._id, self._replay.progress())

    def _swap(
        self,
        shadow: ShadowDatabase,
        shadow_subscription: Subscription,
        epochs_at_start: set[SourceEpoch],
        losses_at_start: list[losses.Loss],
    ) -> None:
        """Pause live handling, catch up with it, and replace the tables, in one transaction."""
        with self._live_database.transaction() as session:
            rebuild = models.lock_running(session, self._id)
            if rebuild is None:
                raise RebuildFailed("Another rebuild has begun.")
            # This lock pauses live event handling until the commit.
            inbox.lock_markers(session)
            live_positions = inbox.last_positions(session, self._plan.live.name)
            self._replay.check_no_unknown_epoch(live_positions, epochs_at_start)
            self._replay.catch_up_with_live(shadow_subscription, live_positions)
            self._check_dead_letters(session, shadow)

            shadow.replace_live_tables(session, rebuilt_models())
            self._merge_markers(session, shadow)
            # The new version makes every process reload its cached tree of units.
            units.bump_tree_version(session)
            # The new counters exclude the events that were lost before the replay began, so those
            # losses are repaired. Events that were lost later may still be counted, so their
            # losses are left for the next rebuild.
            losses.acknowledge(session, losses_at_start)
            rebuild.sources = self._replay.progress()
            models.finish(rebuild, "done")

    def _check_dead_letters(self, session: Session, shadow: ShadowDatabase) -> None:
        """Raise RebuildFailed if the replay failed on an event that the live service handled.

        An event that the live service has not handled either does not stop the rebuild.
        """
        query = select(DeadLetter).execution_options(yield_per=ROWS_PER_READ)
        with shadow.database.read_only() as shadow_session:
            for dead_letters in shadow_session.scalars(query).partitions():
                errors_by_body = {
                    dead_letter.body: dead_letter.error for dead_letter in dead_letters
                }
                decoded = [dead_letter.event() for dead_letter in dead_letters]
                failed_events = [event for event in decoded if event is not None]
                handled_live = inbox.lock_and_list_processed(
                    session, self._plan.live.name, failed_events
                )
                if handled_live:
                    event = handled_live[0]
                    raise RebuildFailed(
                        f"{event.type} at {event.position} is counted, and could not be "
                        f"counted again: {errors_by_body[event.body]}"
                    )

    def _merge_markers(self, session: Session, shadow: ShadowDatabase) -> None:
        """Mark the replayed events as handled in the live database, and keep its own markers."""
        query = select(ProcessedEvents).execution_options(yield_per=ROWS_PER_READ)
        with shadow.database.read_only() as shadow_session:
            for markers in shadow_session.scalars(query).partitions():
                inbox.merge_markers(session, self._plan.live.name, markers)
