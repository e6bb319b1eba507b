"""The event handlers that keep the counters current.

Nearly every handler locks the units, turns its batch of events into increments, and adds those to
the counters. The increments come from one of two places:

- A "rule" is a function that needs only the event. For example, `conversation_logged` adds the
  report's count to `conversations.door`. `goal_rules` and `figure_rules` list them by event type.
- An `apply_...` function is for counts that depend on earlier events, such as whether a branch has
  any chair. It stores the events, and returns the difference that they made to the counts.
"""

from collections.abc import Callable, Collection, Mapping
from typing import TypeVar, get_args, get_type_hints

from sqlalchemy.orm import Session

from infra.config import Config
from infra.database import Database
from infra.domain.organisation import units
from infra.domain.organisation.held_roles import EndedData, RoleData, TermData
from infra.domain.organisation.merges import MergeData
from infra.domain.organisation.units import UnitData, UnitMergeData, VersionCache
from infra.events import inbox
from infra.events.event import Event
from infra.service import Service, event_handler
from services.metrics.counting import figure_rules, goal_rules, schemas
from services.metrics.counting.activities import CountedActivity
from services.metrics.counting.commitments import (
    apply_commitments,
    fulfilled_commitments,
    recount_commitments,
)
from services.metrics.counting.counters import (
    Increment,
    add_increments,
    move_units,
    reversed_increments,
)
from services.metrics.counting.intervals import unit_states
from services.metrics.counting.latest_state import apply_latest
from services.metrics.counting.leader_education import (
    apply_merges,
    apply_offers,
    apply_roles,
    recount_leaders,
)
from services.metrics.counting.measures import check_all_claimed
from services.metrics.counting.obligations import LEADER_EDUCATION, CountedObligation
from services.metrics.counting.officers import units_with_officers
from services.metrics.counting.panel_answers import apply_answers
from services.metrics.counting.prospects_asked import apply_asks
from services.metrics.counting.reported_totals import store_segments, store_years
from services.metrics.counting.unit_history import UnitHistory, load_history, store_unit_versions
from services.metrics.counting.unit_merges import store_unit_merges

# Each module imported above has registered ("claimed") the measures that it writes. Refuse to
# start if a declared measure has no writer, because a goal based on it would always show 0.
check_all_claimed()

Method = TypeVar("Method")


def subscribe_rules(rules: Mapping[str, Callable[..., object]]) -> Callable[[Method], Method]:
    """Return a decorator that acts as one `@event_handler` for each event type in `rules`."""

    def register(method: Method) -> Method:
        for event_type, rule in rules.items():
            source, _, name = event_type.partition(".")
            event_handler(source, name, data_class=_data_class_of(rule))(method)
        return method

    return register


def _data_class_of(rule: Callable[..., object]) -> type:
    """Return the class with which the data of a rule's event is validated.

    A goal rule takes `data: JoinedData`, for example. A figure rule takes the whole event, as in
    `event: Event[ProposalData]`, because it may need the day on which the event was published.
    """
    parameter_types: dict[str, type] = get_type_hints(rule)
    if "data" in parameter_types:
        return parameter_types["data"]
    data_class: type = get_args(parameter_types["event"])[0]
    return data_class


class CountingEntrypoints(Service):
    unit_history = VersionCache(load_history)

    @classmethod
    def prepare(cls, settings: Config, database: Database) -> None:
        """Before the service starts, correct the counts that depend on the programme's settings.

        Somebody may have edited its commitments, or its deadline for leader education.
        """
        with database.transaction() as session:
            inbox.wait_for_turn(session)  # Another replica may be counting.
            history = VersionCache(load_history).get(session, lock=True)
            corrections = [*recount_commitments(session), *recount_leaders(session)]
            add_increments(session, history, corrections)

    @subscribe_rules(goal_rules.RULES)
    def count(self, session: Session, events: list[Event[object]]) -> None:
        rules = [(event, goal_rules.RULES[event.type]) for event in events]
        increments = [increment for event, rule in rules for increment in rule(event.data)]
        add_increments(session, self._lock_units(session), increments)

    @event_handler("membership", "member_merged")
    def count_merges(self, session: Session, events: list[Event[schemas.MergedData]]) -> None:
        history = self._lock_units(session)
        increments = [
            increment for event in events for increment in goal_rules.member_merged(event.data)
        ]
        add_increments(session, history, [*increments, *apply_merges(session, events)])

    @event_handler("membership", "merge_voided")
    def void_merges(self, session: Session, events: list[Event[MergeData]]) -> None:
        # Only elected offices need moving back. Membership publishes the duplicate's
        # `member_joined` and later events again, and those restore what `count_merges` subtracted.
        add_increments(session, self._lock_units(session), apply_merges(session, events))

    @event_handler("training", "obligation_opened")
    @event_handler("training", "obligation_met")
    @event_handler("training", "obligation_overdue")
    @event_handler("training", "obligation_cancelled")
    @event_handler("training", "obligation_reopened")
    @event_handler("training", "obligation_moved")
    def count_obligations(
        self, session: Session, events: list[Event[schemas.ObligationData]]
    ) -> None:
        history = self._lock_units(session)
        # Leader education is counted per elected member, and other training per obligation.
        leader_events = [event for event in events if event.data.kind == LEADER_EDUCATION]
        other_events = [event for event in events if event.data.kind != LEADER_EDUCATION]
        increments = apply_latest(session, CountedObligation, other_events)
        increments += apply_offers(session, leader_events)
        add_increments(session, history, increments)

    @subscribe_rules(figure_rules.TASK_RULES)  # role_started and role_voided
    @event_handler("membership", "role_ended", data_class=EndedData)
    @event_handler("membership", "role_term_changed", data_class=TermData)
    def count_roles(self, session: Session, events: list[Event[RoleData]]) -> None:
        history = self._lock_units(session)
        officers = apply_roles(session, events)
        first_tasks = figure_rules.increments_of(events)
        add_increments(session, history, [*officers, *first_tasks])

    @event_handler("membership", "commitment_fulfilled", data_class=schemas.CommitmentData)
    @event_handler("membership", "commitment_reopened", data_class=schemas.ReopenedData)
    def count_commitments(
        self, session: Session, events: list[Event[schemas.CommitmentData | schemas.ReopenedData]]
    ) -> None:
        history = self._lock_units(session)
        add_increments(session, history, apply_commitments(session, events))

    @subscribe_rules(figure_rules.RULES)
    def count_others(self, session: Session, events: list[Event[object]]) -> None:
        add_increments(session, self._lock_units(session), figure_rules.increments_of(events))

    @event_handler("membership", "prospect_asked")
    @event_handler("membership", "prospect_ask_voided")
    def count_asks(self, session: Session, events: list[Event[schemas.AskData]]) -> None:
        history = self._lock_units(session)
        add_increments(session, history, apply_asks(session, events))

    @event_handler("campaign", "activity_held")
    @event_handler("campaign", "activity_cancelled")
    @event_handler("campaign", "activity_reopened")
    def count_activities(self, session: Session, events: list[Event[schemas.ActivityData]]) -> None:
        history = self._lock_units(session)
        add_increments(session, history, apply_latest(session, CountedActivity, events))

    @event_handler("membership", "segment_counted")
    def count_segments(self, session: Session, events: list[Event[schemas.SegmentData]]) -> None:
        store_segments(session, events)

    @event_handler("campaign", "year_counted")
    def count_years(self, session: Session, events: list[Event[schemas.YearData]]) -> None:
        store_years(session, events)

    @event_handler("membership", "panel_answered")
    def count_panel(self, session: Session, events: list[Event[schemas.PanelData]]) -> None:
        apply_answers(session, events)

    @event_handler("membership", "unit_registered")
    @event_handler("membership", "unit_changed")
    def place_units(self, session: Session, events: list[Event[UnitData]]) -> None:
        """Store unit changes, and correct the counters of the affected units."""
        # Raising the version takes the lock for which `_lock_units` waits, so it must come first.
        units.bump_tree_version(session)
        codes = {event.data.code for event in events}
        old_history = load_history(session)
        old_counts = _role_and_commitment_counts(session, codes)

        units.apply_unit_events(session, events)
        changed_units = store_unit_versions(session, events)
        new_history = load_history(session)
        new_counts = _role_and_commitment_counts(session, codes)

        move_units(session, old_history, new_history, changed_units)
        add_increments(session, new_history, [*reversed_increments(old_counts), *new_counts])

    @event_handler("membership", "unit_merged")
    def note_unit_merges(self, session: Session, events: list[Event[UnitMergeData]]) -> None:
        store_unit_merges(session, events)

    def _lock_units(self, session: Session) -> UnitHistory:
        """Lock the units against changes until commit, and return their history."""
        return self.unit_history.get(session, lock=True)


def _role_and_commitment_counts(session: Session, codes: Collection[str]) -> list[Increment]:
    """Return all that these units' filled roles and fulfilled commitments add to the counters.

    These counts depend on the unit itself: they are kept by level, and end when the unit closes.
    """
    states = unit_states(session, codes)
    return [*units_with_officers(session, states), *fulfilled_commitments(session, states)]
