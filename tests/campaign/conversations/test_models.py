"""Stateful test that compares conversation totals with a simple reference model."""

from collections import Counter
from dataclasses import dataclass, field
from datetime import date
from functools import partial
from typing import Any
from uuid import UUID

import pytest
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)
from sqlalchemy import select

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation import units
from services.campaign.conversations.corrections import correct_conversation, void_conversation
from services.campaign.conversations.models import VOID_REASONS, Conversation
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.use_cases import log_conversation, log_conversations
from tests.campaign.factories.conversations import conversation_request
from tests.campaign.factories.outbox import published_events
from tests.support.example_counts import examples

pytestmark = pytest.mark.slow

UNITS = ("SE", "skane", "1280", "1281", "0180")
DAYS = st.dates(date(2015, 1, 1), date(2026, 11, 1))
SIGNS = {"conversation_logged": 1, "conversation_voided": -1}
REASONS = st.sampled_from([None, *VOID_REASONS])

Sums = Counter[tuple[str, int]]
"""Conversation totals by unit and year."""

REPORTS = st.builds(
    conversation_request,
    # Use a small id range, so that different reports sometimes share an id.
    id=st.integers(1, 400).map(lambda number: UUID(int=number, version=4)),
    unit=st.sampled_from(UNITS),
    held_on=DAYS,
    count=st.integers(1, 500),
    arena=st.sampled_from(["door", "phone", "online"]),
    topics=st.sampled_from([[], ["skola"], ["vård", "jobb"]]),
    logged_by=st.sampled_from([None, "1", "2"]),
)


@dataclass
class ModelReport:
    """A report in the reference model: its request and whether it is voided."""

    request: ConversationRequest
    void: bool = False
    reason: str | None = None
    corrects: UUID | None = None


@dataclass
class Model:
    """An in-memory reference model of logging, voiding and correcting reports."""

    reports: dict[UUID, ModelReport] = field(default_factory=dict)

    def log(self, request: ConversationRequest, corrects: UUID | None = None) -> str:
        """Log a report and return the expected status."""
        known = self.reports.get(request.id)
        if known is None:
            self.reports[request.id] = ModelReport(request, corrects=corrects)
            return "created"
        return "exists" if known.request == request else "refused"

    def void(self, report_id: UUID, reason: str | None) -> str:
        """Void a report and return the expected status."""
        known = self.reports[report_id]
        if known.void:
            return "exists" if known.reason == reason else "refused"
        known.void = True
        known.reason = reason
        return "created"

    def correct(self, report_id: UUID, request: ConversationRequest) -> str:
        """Correct a report and return the expected status."""
        other = self.reports.get(request.id)
        if other is not None:
            same = other.request == request and other.corrects == report_id
            return "exists" if same else "refused"
        if self.reports[report_id].void:
            return "refused"
        self.void(report_id, "mistake")
        return self.log(request, report_id)

    def sums(self) -> Sums:
        """Return the conversation totals, excluding voided reports."""
        totals: Sums = Counter()
        for report in self.reports.values():
            if not report.void:
                totals[report.request.unit, report.request.held_on.year] += report.request.count
        return totals


class ReportMachine(RuleBasedStateMachine):
    """A state machine that sends the same requests to the database and the model."""

    def __init__(self, database: Database) -> None:
        super().__init__()
        # The transaction is never committed, so each example starts with no reports.
        self.transaction = database.read_only()
        self.session = self.transaction.__enter__()
        self.tree = units.load_tree(self.session)
        self.model = Model()
        self.event_totals: Sums = Counter()
        self.events_read = len(published_events(self.session))

    def teardown(self) -> None:
        """Roll back the example's transaction."""
        self.transaction.__exit__(None, None, None)

    def draw_report(self, data: st.DataObject) -> ModelReport:
        """Pick a random report from the model."""
        return data.draw(st.sampled_from(list(self.model.reports.values())))

    def status_of(self, work: Any) -> str:
        """Run `work` in a savepoint and return "created", "exists" or "refused".

        `work` returns whether it had any effect.
        """
        try:
            with self.session.begin_nested():
                return "created" if work() else "exists"
        except Conflict:
            return "refused"

    @rule(request=REPORTS)
    def log_one(self, request: ConversationRequest) -> None:
        """Log one report, whose id may already be in use."""
        status = self.status_of(lambda: log_conversation(self.session, self.tree, request).is_new)
        assert status == self.model.log(request)

    @rule(new=st.lists(REPORTS, max_size=6), data=st.data())
    def sync(self, new: list[ConversationRequest], data: st.DataObject) -> None:
        """Log a shuffled batch of new reports and replays, like a phone that was offline."""
        before = [report.request for report in self.model.reports.values()]
        again = data.draw(st.lists(st.sampled_from(before), max_size=4)) if before else []
        sent = data.draw(st.permutations(new + again))
        with self.session.begin_nested():
            outcomes = log_conversations(self.session, self.tree, sent)
        for request, outcome in zip(sent, outcomes, strict=True):
            status = "refused" if outcome.problem else "created" if outcome.created else "exists"
            assert status == self.model.log(request)

    @precondition(lambda self: self.model.reports)
    @rule(data=st.data(), reason=REASONS)
    def void(self, data: st.DataObject, reason: str | None) -> None:
        """Void a report, which may already be voided."""
        report_id = self.draw_report(data).request.id
        status = self.status_of(
            lambda: void_conversation(self.session, report_id, reason).has_changed
        )
        assert status == self.model.void(report_id, reason)

    @precondition(lambda self: self.model.reports)
    @rule(data=st.data(), request=REPORTS)
    def correct(self, data: st.DataObject, request: ConversationRequest) -> None:
        """Correct a report, with a replacement whose id may already be in use."""
        self.correct_with(self.draw_report(data).request.id, request)

    @precondition(lambda self: any(report.corrects for report in self.model.reports.values()))
    @rule(data=st.data())
    def correct_again(self, data: st.DataObject) -> None:
        """Replay an earlier correction."""
        sent = [report for report in self.model.reports.values() if report.corrects]
        again = data.draw(st.sampled_from(sent))
        assert again.corrects is not None
        self.correct_with(again.corrects, again.request)

    @precondition(lambda self: self.model.reports)
    @rule(data=st.data())
    def correct_with_stored_report(self, data: st.DataObject) -> None:
        """Correct a report, using an already stored report as the replacement."""
        corrections = [report for report in self.model.reports.values() if report.corrects]
        sent = data.draw(st.sampled_from(corrections)) if corrections else self.draw_report(data)
        self.correct_with(self.draw_report(data).request.id, sent.request)

    def correct_with(self, report_id: UUID, request: ConversationRequest) -> None:
        """Apply the correction to the database and the model, and compare the results."""
        status = self.status_of(
            lambda: correct_conversation(self.session, self.tree, report_id, request).is_new
        )
        assert status == self.model.correct(report_id, request)

    @invariant()
    def events_and_table_match_model(self) -> None:
        """Check that the events, the table and the model have the same totals."""
        expected = self.model.sums()
        self.read_new_events()
        assert all(amount >= 0 for amount in self.event_totals.values())
        # The unary plus drops the totals that voids have brought back to zero.
        assert +self.event_totals == expected
        assert self.table_totals() == expected

    def read_new_events(self) -> None:
        """Add newly published events to the running totals."""
        events = published_events(self.session, skip=self.events_read)
        self.events_read += len(events)
        for name, data in events:
            self.event_totals[data["unit"], int(data["held_on"][:4])] += SIGNS[name] * data["count"]

    def table_totals(self) -> Sums:
        """Return the conversation totals from the table, excluding voided reports."""
        totals: Sums = Counter()
        columns = (Conversation.unit, Conversation.held_on, Conversation.count)
        query = select(*columns).where(Conversation.voided_at.is_(None))
        for unit, held_on, count in self.session.execute(query):
            totals[unit, held_on.year] += count
        return totals


@pytest.mark.property_test
def test_random_operation_sequences_match_reference_model(
    database: Database,
) -> None:
    machine: Any = partial(ReportMachine, database)
    run_state_machine_as_test(
        machine,
        settings=settings(
            max_examples=examples(45),
            stateful_step_count=50,
            suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large],
        ),
    )
