"""Runs trials from enrolment to the frozen result, with the register's own use cases."""

import secrets
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import cycle
from random import Random
from typing import Any
from uuid import UUID, uuid4

import pytest
from marshmallow import ValidationError
from sqlalchemy import select, update

from infra import clock
from infra.database import Database
from infra.errors import Conflict, Invalid
from services.membership.importing.rows.new_members import NewMembers
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import reaches_all
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.memberships import RejoinRequest, rejoin_member
from services.membership.register.merges import merge_members, void_merge
from services.membership.welcome.calls import MemberCall
from services.membership.welcome.onboarding import AttendedData, apply_attendance
from services.membership.welcome.trials import random_assignments, use_cases
from services.membership.welcome.trials.comparison import compare_shares
from services.membership.welcome.trials.counting import count_groups
from services.membership.welcome.trials.models import RandomAssignment, Trial
from services.membership.welcome.trials.schemas import TrialArm, TrialRequest, TrialResponse
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.journeys import (
    course_completed,
    handle_completions,
    training_event,
)
from tests.membership.factories.mail import recipients
from tests.membership.factories.members import (
    create_member,
    create_members,
    join_request,
    leave,
    register_member,
    transfer,
)

pytestmark = pytest.mark.slow

START, NEXT_DAY = date(2026, 3, 2), date(2026, 3, 3)
MENTOR = TrialArm(name="Mentor", instruction="Offer a mentor.", mail_text="You can have a mentor.")
USUAL = TrialArm(name="As usual")
COIN = secrets.randbelow


def day(number: int) -> date:
    return START + timedelta(days=number)


def plan(**changes: Any) -> TrialRequest:
    values = {"name": "Mentors", "arms": [MENTOR, USUAL], "outcome": "attended"}
    return TrialRequest(**{**values, "days": 30, "size": 12, **changes})


@dataclass
class Party:
    """The assignments alternate, so members with an even index get MENTOR."""

    database: Database
    vault: Vault
    today: date = START

    def start(self, **changes: Any) -> UUID:
        with self.database.transaction() as session:
            return use_cases.start_trial(session, plan(**changes))[0].id

    def join(self, count: int) -> list[UUID]:
        requests = [join_request(joined_on=self.today, phone=None) for _ in range(count)]
        return create_members(self.database, self.vault, *requests)

    def attend(self, *ids: UUID, on: date = NEXT_DAY, change: int = 1) -> None:
        events = [training_event("", AttendedData(member_id=each, held_on=on)) for each in ids]
        with self.database.transaction() as session:
            apply_attendance(session, events, change)

    def read(self, on: date | None = None) -> TrialResponse:
        """Run the job on that day, and return the first trial."""
        self.today = on or self.today
        with self.database.transaction() as session:
            use_cases.advance_trials(session)
        with self.database.read_only() as session:
            trial = session.scalars(select(Trial).order_by(Trial.started_at)).first()
            assert trial
            return use_cases.describe_trial(session, trial)

    def result(self) -> list[tuple[int | None, int]]:
        return [(each.with_outcome, each.counted) for each in self.read(day(60)).groups]

    def arms(self, *ids: UUID) -> list[TrialArm | None]:
        with self.database.read_only() as session:
            return list(map(random_assignments.arms_of(session, ids).get, ids))

    def opt_out(self, member_id: UUID) -> None:
        with self.database.transaction() as session:
            random_assignments.opt_out(session, member_id)

    def merge(self, member_id: UUID, into_id: UUID) -> None:
        with self.database.transaction() as session:
            merge_members(session, self.vault, member_id, into_id, lambda _: None)

    def void_merge(self, member_id: UUID) -> None:
        with self.database.transaction() as session:
            void_merge(session, lock_tree(session), self.vault, member_id, lambda _: None)

    def erase(self, member_id: UUID) -> None:
        leave(self.database, member_id, self.today)
        with self.database.transaction() as session:
            erase_member(session, self.vault, locked(session, Member, member_id), reaches_all)

    def rejoin(self, member_id: UUID) -> None:
        request = RejoinRequest(unit="1280", joined_on=self.today, source="digital")
        with self.database.transaction() as session:
            rejoin_member(session, lock_tree(session), locked(session, Member, member_id), request)

    def pay(self, member_id: UUID, until: date | None) -> None:
        with self.database.transaction() as session:
            session.execute(update(Member).filter_by(id=member_id).values(paid_until=until))


MakeParty = Callable[[Database], Party]


@pytest.fixture
def make_party(vault: Vault, monkeypatch: pytest.MonkeyPatch) -> MakeParty:
    def make(database: Database) -> Party:
        party, turns = Party(database, vault), cycle((0, 1))
        monkeypatch.setattr(clock, "today", lambda: party.today)
        monkeypatch.setattr(secrets, "randbelow", lambda _: next(turns))
        return party

    return make


@pytest.fixture
def party(make_party: MakeParty, database: Database) -> Party:
    return make_party(database)


def test_joiner_is_enrolled_once_despite_replay_correction_and_rejoin(party: Party) -> None:
    party.start()
    request = join_request(joined_on=day(-3))
    for _ in range(2):
        member, _ = register_member(party.database, party.vault, request)
    with party.database.transaction() as session:
        changes = CorrectionRequest(joined_on=day(-400), source="import")
        correct_membership(session, lock_tree(session), locked(session, Member, member.id), changes)
    transfer(party.database, member.id, "0180", START)
    leave(party.database, member.id, START)
    party.today = day(1)
    party.rejoin(member.id)

    assert (party.read().enrolled, party.arms(member.id)) == (1, [MENTOR])


def test_chosen_id_does_not_decide_the_arm(party: Party, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(secrets, "randbelow", COIN)
    party.start()
    member, arms = create_member(party.database, party.vault), set()
    member.joined_on = START
    for _ in range(40):
        with party.database.transaction() as session, session.begin_nested() as attempt:
            random_assignments.enrol_in_trial(session, [member])
            arms.add(random_assignments.arms_of(session, [member.id])[member.id].name)
            attempt.rollback()
    assert (len(arms), party.read().enrolled) == (2, 0)


def test_imported_backdated_and_former_members_are_not_enrolled(party: Party) -> None:
    party.start()
    with party.database.transaction() as session:
        rows = {number: join_request(joined_on=START) for number in range(20)}
        NewMembers(session, lock_tree(session), party.vault, reaches_all).store(rows)
    others: list[dict[str, Any]] = [
        {"joined_on": day(-31)},
        {"joined_on": "2026-03"},
        {"joined_on": START, "source": "import"},
        {"joined_on": day(-2), "left_on": day(-1), "reason": "unpaid"},
    ]
    create_members(party.database, party.vault, *(join_request(**each) for each in others))
    assert party.read().enrolled == 0

    create_member(party.database, party.vault, joined_on=day(-30))
    assert party.read().enrolled == 1


def test_result_appears_after_last_members_days_and_freezes(party: Party) -> None:
    party.start()
    early = party.join(11)
    party.attend(*early[:3])
    assert party.read(day(50)).ends_on is None
    last, too_late = party.join(2)
    party.attend(last, too_late, on=day(80))
    assert party.arms(early[0], last, too_late) == [None, USUAL, None]

    waiting = party.read(day(80))
    assert (waiting.status, waiting.ends_on, waiting.difference) == ("waiting", day(81), None)
    assert {(each.with_outcome, each.erased) for each in waiting.groups} == {(None, None)}
    finished = party.read(day(81))
    assert [each.with_outcome for each in finished.groups] == [2, 2]
    assert finished.difference == compare_shares((2, 6), (2, 6))

    party.attend(early[0], change=-1)
    party.erase(early[1])
    assert party.read(day(90)) == finished
    with party.database.transaction() as session:
        assert session.scalars(select(RandomAssignment)).all() == []
        with pytest.raises(Conflict):
            use_cases.stop_trial(session, finished.id)


def test_outcome_counts_once_by_its_day_unless_voided(party: Party) -> None:
    party.start()
    twice, voided, late, before, _, after, *_ = party.join(12)
    party.attend(twice, twice, voided)
    party.attend(voided, change=-1)
    party.attend(before, on=day(-1))
    party.attend(before, on=START)
    party.today = day(31)
    party.attend(late, on=day(30))
    party.attend(after, on=day(31))
    assert party.result() == [(2, 6), (0, 6)]


def test_introduction_and_task_count_within_the_days(party: Party) -> None:
    party.start(outcome="did_introduction")
    ids = party.join(12)
    party.start(outcome="took_task")
    ids += party.join(12)
    party.today = day(31)
    for first, second in (ids[:2], ids[12:14]):
        handle_completions(party.database, course_completed(second, day(31)))
        create_role(party.database, role_request(second, started_on=day(31)))
        create_role(party.database, role_request(first, started_on=day(30)))
    handle_completions(party.database, course_completed(ids[3], day(30)))

    assert party.result() == [(0, 6), (1, 6)]
    with party.database.read_only() as session:
        tasks = session.scalars(select(Trial).filter_by(outcome="took_task")).one()
        assert [group["with_outcome"] for group in tasks.groups] == [1, 0]


def test_payment_counts_if_recorded_within_the_days(party: Party) -> None:
    party.start(outcome="paid")
    in_time, late, _, undone, *_ = party.join(12)
    for each in (in_time, undone):
        party.pay(each, day(365))
    party.read(day(30))
    party.today = day(31)
    party.pay(late, day(365))
    party.pay(undone, None)
    assert party.result() == [(1, 6), (0, 6)]


def test_payment_still_counts_after_leaving_and_rejoining(party: Party) -> None:
    party.start(outcome="paid")
    payer, other, *_ = party.join(12)
    party.pay(payer, day(365))
    party.read(day(30))
    party.today = day(40)
    for each in (payer, other):
        leave(party.database, each, day(35))
        party.rejoin(each)
    assert party.result() == [(1, 6), (0, 6)]


def test_erased_former_member_counts_as_not_staying(party: Party) -> None:
    party.start(outcome="stayed")
    erased, left_later, returned_later, *_ = party.join(12)
    party.today = day(10)
    party.erase(erased)
    leave(party.database, returned_later, day(10))
    party.today = day(31)
    leave(party.database, left_later, day(31))
    party.rejoin(returned_later)
    assert party.result() == [(4, 6), (6, 6)]


@pytest.mark.parametrize(("today", "stayed"), [(70, 6), (71, 5)])
def test_overdue_fee_counts_as_not_staying(party: Party, today: int, stayed: int) -> None:
    party.start(outcome="stayed")
    stopped_paying, paid_throughout, *_ = party.join(12)
    party.pay(stopped_paying, day(10))
    party.pay(paid_throughout, day(31))
    party.today = day(today)
    with party.database.read_only() as session:
        groups = count_groups(session, session.scalars(select(Trial)).one(), with_outcomes=True)

    assert [each.with_outcome for each in groups] == [stayed, 6]


def test_erased_member_counts_and_opted_out_does_not(
    make_party: MakeParty, any_database: Database
) -> None:
    party = make_party(any_database)
    party.start()
    erased, objector, *_ = party.join(12)
    party.attend(erased, objector)
    party.opt_out(objector)
    party.erase(erased)
    with party.database.read_only() as session:
        assignment = session.scalars(select(RandomAssignment).filter_by(member_id=None)).one()
        assert (assignment.number, assignment.enrolled_on, assignment.last_day) == (
            None,
            None,
            None,
        )

    assert party.result() == [(1, 6), (0, 5)]
    counts = [(each.enrolled, each.opted_out, each.erased) for each in party.read().groups]
    assert counts == [(6, 0, 1), (6, 1, 0)]


def test_opting_out_restores_ordinary_welcome_and_is_exported(party: Party) -> None:
    party.start()
    [member] = party.join(1)
    texts = []
    for _ in range(2):
        texts += recipients(party.database, party.vault, member).recipients
        party.opt_out(member)
    assert [each.welcome_text for each in texts] == [MENTOR.mail_text, None]
    with party.database.transaction() as session:
        export: Any = export_member(session, party.vault, member)
    assert [(row["arm"], row["opted_out"]) for row in export["trials"]] == [("Mentor", True)]


def test_merge_keeps_first_assignment_and_void_restores_both(party: Party) -> None:
    old = create_member(party.database, party.vault).id
    party.start(size=14)
    first, second, third, fourth, _, sixth, *_ = party.join(14)
    party.merge(first, second)
    party.merge(third, old)
    party.merge(fourth, sixth)
    assert party.arms(second, old) == [MENTOR, MENTOR]
    assert [each.enrolled for each in party.read().groups] == [7, 5]

    party.void_merge(fourth)
    party.attend(second, old)
    party.erase(second)
    assert party.result() == [(2, 7), (0, 6)]


def test_voided_rejoin_leaves_each_assignment_with_its_record(party: Party) -> None:
    """Only the void of a merge takes a join back. A first join can only be corrected."""
    party.start(outcome="stayed")
    former, new, undated, *_ = party.join(12)
    leave(party.database, former, START)
    party.today = day(5)
    party.rejoin(former)
    with party.database.transaction() as session:
        merge_members(session, party.vault, new, former, lambda _: None, rejoined_after=START)
        member, changes = locked(session, Member, undated), CorrectionRequest(joined_on=None)
        correct_membership(session, lock_tree(session), member, changes)
    party.void_merge(new)
    assert party.result() == [(5, 6), (6, 6)]


def test_later_assignment_does_not_outlast_first_after_merge(party: Party) -> None:
    party.start()
    [first] = party.join(1)
    party.today = day(10)
    [second] = party.join(1)
    party.merge(second, first)
    party.today = day(31)
    assert party.arms(first) == [None]


def test_voided_merge_returns_introduction_to_its_group(party: Party) -> None:
    party.start(outcome="did_introduction")
    first, second, *_ = party.join(12)
    handle_completions(party.database, course_completed(first, START))
    party.merge(first, second)
    party.void_merge(first)
    assert party.result() == [(1, 6), (0, 6)]


def test_instruction_needs_welcome_call(party: Party, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(use_cases, "WELCOME_WITHIN", timedelta(0))
    with pytest.raises(Invalid):
        party.start()
    party.start(arms=[replace(MENTOR, instruction=None), USUAL])


def test_group_below_five_shows_no_outcome(party: Party) -> None:
    party.start(size=9)
    party.attend(*party.join(9))
    assert party.result() == [(None, 5), (None, 4)]
    assert (party.read().status, party.read().difference) == ("finished", None)


def test_stopped_trial_has_no_result_and_lets_another_enrol(party: Party) -> None:
    trial_id = party.start()
    ids = party.join(11)
    party.attend(*ids)
    with pytest.raises(Conflict, match="Another trial"):
        party.start()
    with party.database.transaction() as session:
        use_cases.stop_trial(session, trial_id)
    assert party.arms(ids[0], *party.join(1)) == [None, None]
    party.start()
    assert (party.result(), party.read().status) == ([(None, 6), (None, 5)], "stopped")


def test_plan_cannot_change_and_needs_two_arms(party: Party) -> None:
    trial_id = party.start()
    assert party.start(id=trial_id) == trial_id
    with pytest.raises(Conflict):
        party.start(id=trial_id, outcome="paid")
    for other in (replace(MENTOR, name="Other"), replace(USUAL, name=MENTOR.name)):
        with pytest.raises(ValidationError):
            plan(arms=[MENTOR, other])


def test_joining_rate_starts_at_first_new_member(
    party: Party, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(clock, "now", lambda: clock.start_of(party.today))
    create_member(party.database, party.vault, source="import")
    create_member(party.database, party.vault, joined_on=day(-400))
    party.join(3)
    rates = []
    for number in (0, 29, 90):
        party.today = day(number)
        with party.database.read_only() as session:
            rates.append(tuple(vars(random_assignments.measure_joining_rate(session)).values()))
    assert rates == [(3, 14), (3, 30), (0, 90)]


def test_useless_calls_mislead_naive_comparison_but_not_trial(
    party: Party, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Only the first group is called. Keen members answer more often, and come more often."""
    rng = Random(70)
    monkeypatch.setattr(secrets, "randbelow", rng.randrange)
    party.start(size=400)
    ids = party.join(400)
    reached, came = set(), set()
    with party.database.transaction() as session:
        arms = random_assignments.arms_of(session, ids)
        for each in ids:
            answers, comes = (0.9, 0.7) if rng.random() < 0.3 else (0.15, 0.1)
            if arms[each] == MENTOR and rng.random() < answers:
                call = {"called_on": START, "answer": "reached", "recorded_at": clock.now()}
                session.add(MemberCall(id=uuid4(), member_id=each, who="test", **call))
                reached.add(each)
            if rng.random() < comes:
                came.add(each)
    party.attend(*came)

    naive = [(len(group & came), len(group)) for group in (reached, set(ids) - reached)]
    assert compare_shares(*naive).verdict == "first"
    trial = party.read(day(31))
    assert trial.difference
    assert trial.difference.verdict == "too_few"
    assert [each.reached for each in trial.groups] == [len(reached), 0]
