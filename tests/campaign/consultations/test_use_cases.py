"""Tests for planning, answering and withdrawing consultations."""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, NotFound, Unavailable
from infra.domain.organisation import units
from infra.events.event import Event
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from services.campaign.consultations.ballots import BallotBox, Respondent, rotate_sums
from services.campaign.consultations.lists import list_own_questions
from services.campaign.consultations.results import show_results
from services.campaign.consultations.schedule import close_early, open_or_close_one
from services.campaign.consultations.schemas import ConsultationRequest
from services.campaign.consultations.use_cases import plan_consultation, withdraw_consultation
from services.campaign.imposed_addresses import store_imposed_addresses
from services.campaign.known_members import (
    CurrentMember,
    store_confirmations,
    store_units,
    void_confirmations,
)
from services.campaign.member_merges import void_merge
from services.campaign.members.changes import erase_members
from services.campaign.members.event_data import TransferredData
from services.campaign.members.merges import merge_members
from tests.campaign.factories.areas import freeze_clock
from tests.campaign.factories.consultations import (
    CIPHER,
    HOUR,
    NOW,
    add_two_districts,
    make_answer,
    make_answers,
    make_consultation,
    next_member,
)
from tests.campaign.factories.organisation import CONFIRMED_AT
from tests.campaign.factories.outbox import published_events
from tests.support.process import DATA_KEY

LATER = timedelta(days=367)

pytestmark = [pytest.mark.frozen(now=NOW), pytest.mark.sample.with_args(add_two_districts)]


def sums(session: Session) -> list[list[int]]:
    return [box.read_option_counts(CIPHER) for box in session.scalars(select(BallotBox))]


def respondents(session: Session) -> set[UUID]:
    return set(session.scalars(select(Respondent.member_id)))


def test_new_consultation_is_opened_immediately_unless_scheduled_for_later(
    session: Session,
) -> None:
    now = make_consultation(session, unit="norr")
    later = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)

    opened = {"consultation_id": str(now.id), "unit": "norr"}
    assert published_events(session) == [("consultation_opened", opened)]
    assert later.status == "planned"


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"closes_at": NOW}, "closes_at"),
        ({"opens_at": NOW + 2 * HOUR}, "closes_at"),
        ({"opens_at": NOW + HOUR}, "closes_at"),
        ({"closes_at": NOW + LATER}, "closes_at"),
        ({"opens_at": NOW - LATER}, "opens_at"),
        ({"opens_at": NOW + LATER, "closes_at": NOW + LATER + HOUR}, "opens_at"),
        ({"unit": "nowhere"}, "unit"),
        ({"unit": "ssu"}, "unit"),
        ({"unit": "norr", "units": ["0001", "0003"]}, "units.1"),
        ({"unit": "norr", "units": ["SE"]}, "units.0"),
        ({"units": ["0001", "nowhere"]}, "units.1"),
    ],
)
def test_invalid_units_or_times_are_refused_with_field_error(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        make_consultation(session, **changes)
    assert list(refused.value.errors) == [field]


@pytest.mark.slow
def test_stored_sums_show_no_time_or_size(session: Session) -> None:
    consultation = make_consultation(session, options=list("ABCDEFGHIJ"))
    make_answers(session, consultation.id, "0001", [10] * 10)
    make_answer(session, make_consultation(session, options=list("ABCDEFGHIJ")).id)

    large, small = session.scalars(select(BallotBox.sums))
    assert len(large) == len(small)
    assert Fernet(DATA_KEY).extract_timestamp(small) == 0


def test_close_deletes_respondents_and_sums(session: Session) -> None:
    consultation = make_consultation(session)
    make_answer(session, consultation.id)
    close_early(session, units.load_tree(session), CIPHER, consultation)
    assert respondents(session) == set()
    assert sums(session) == []


def test_rotation_keeps_sums_and_needs_old_key(session: Session) -> None:
    make_answer(session, make_consultation(session).id, option=1)
    key = Fernet.generate_key().decode()
    with pytest.raises(Unavailable, match="SAMTAL_DATA_KEY"):
        rotate_sums(session, Cipher([key]))
    assert [rotate_sums(session, Cipher([key, DATA_KEY])) for _ in range(2)] == [1, 0]
    box = session.scalars(select(BallotBox)).one()
    assert box.read_option_counts(Cipher([key])) == [0, 1, 0]


@pytest.mark.parametrize("changes", [{}, {"option": 1}])
def test_second_answer_from_same_member_conflicts(
    session: Session, changes: dict[str, Any]
) -> None:
    consultation = make_consultation(session)
    member_id = next_member()
    make_answer(session, consultation.id, member_id=member_id)

    with pytest.raises(Conflict, match="already answered"):
        make_answer(session, consultation.id, member_id=member_id, **changes)
    assert sums(session) == [[1, 0, 0]]
    assert len(published_events(session)) == 1


@pytest.mark.parametrize("unit", ["0002", "0003", "norr"])
def test_member_outside_consulted_units_cannot_answer(session: Session, unit: str) -> None:
    consultation = make_consultation(session, unit="norr", units=["0001", "0001-by"])
    with pytest.raises(Forbidden, match="does not ask"):
        make_answer(session, consultation.id, unit=unit)
    assert respondents(session) == set()
    assert sums(session) == []


def test_answer_with_unknown_option_is_refused(session: Session) -> None:
    with pytest.raises(Invalid) as refused:
        make_answer(session, make_consultation(session).id, option=3)
    assert list(refused.value.errors) == ["option"]
    assert respondents(session) == set()
    assert sums(session) == []


def test_answers_are_refused_before_opening_and_after_closing(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    with pytest.raises(Conflict, match="planned"):
        make_answer(session, consultation.id)
    freeze_clock(monkeypatch, NOW + HOUR)
    make_answer(session, consultation.id)
    freeze_clock(monkeypatch, NOW + 2 * HOUR)
    with pytest.raises(Conflict, match="closed"):
        make_answer(session, consultation.id)
    with pytest.raises(NotFound):
        make_answer(session, uuid4())


def test_member_whose_confirmation_is_voided_cannot_answer(session: Session) -> None:
    consultation = make_consultation(session)
    member = next_member()
    void_confirmations(session, [(member, CONFIRMED_AT)])
    store_confirmations(session, [(member, CONFIRMED_AT)])  # Its own event arrives again.

    with pytest.raises(Forbidden, match="confirmed when it opened"):
        make_answer(session, consultation.id, member_id=member)


def test_late_job_admits_nobody_confirmed_after_opening(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 4 * HOUR)
    early = next_member()
    late = next_member()
    store_confirmations(session, [(early, NOW + HOUR), (late, NOW + 2 * HOUR)])
    freeze_clock(monkeypatch, NOW + 3 * HOUR)
    assert open_or_close_one(session, units.load_tree(session), CIPHER)

    make_answer(session, consultation.id, member_id=early)
    with pytest.raises(Forbidden, match="confirmed when it opened"):
        make_answer(session, consultation.id, member_id=late)


def test_only_an_address_imposed_after_the_opening_prevents_an_answer(session: Session) -> None:
    asked = make_consultation(session)
    earlier, later, duplicate, target = (next_member() for _ in range(4))
    after = NOW + timedelta(seconds=1)
    times = [(earlier, NOW - HOUR), (later, after), (later, NOW - HOUR), (duplicate, after)]
    store_imposed_addresses(session, times)
    merge_members(session, duplicate, target)
    for member_id in (later, duplicate):
        with pytest.raises(Forbidden) as refusal:
            make_answer(session, asked.id, member_id=member_id)
        assert refusal.value.code == "email_changed_after_opening"
    for member_id in (earlier, target):
        make_answer(session, asked.id, member_id=member_id)
    assert respondents(session) == {earlier, target}


def test_merged_answer_counts_for_survivor_until_merge_is_undone(session: Session) -> None:
    consultation = make_consultation(session)
    member_id = next_member()
    into_id = next_member()
    make_answer(session, consultation.id, member_id=member_id)
    merge_members(session, member_id, into_id)
    for respondent_id in (member_id, into_id):
        with pytest.raises(Conflict):
            make_answer(session, consultation.id, member_id=respondent_id, option=1)

    void_merge(session, member_id, revision=1)
    with pytest.raises(Conflict):
        make_answer(session, consultation.id, member_id=member_id, option=1)
    make_answer(session, consultation.id, member_id=into_id, option=1)
    assert sums(session) == [[1, 1, 0]]


def test_erasing_survivor_deletes_duplicate_respondent_but_keeps_sums(session: Session) -> None:
    consultation = make_consultation(session)
    member_id = next_member()
    between = next_member()
    into_id = next_member()
    make_answer(session, consultation.id, member_id=member_id)
    merge_members(session, member_id, between)
    merge_members(session, between, into_id)
    erase_members(session, {into_id})

    assert respondents(session) == set()
    assert sums(session) == [[1, 0, 0]]
    with pytest.raises(Forbidden, match="no longer a member"):
        make_answer(session, consultation.id, member_id=member_id)


def test_withdrawn_consultation_has_no_answers_or_results(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    tree = units.load_tree(session)
    consultation = make_consultation(session)
    make_answer(session, consultation.id)

    for _ in range(2):
        withdraw_consultation(session, consultation, "Felstavad.")

    assert respondents(session) == set()
    assert sums(session) == []
    with pytest.raises(Conflict, match="withdrawn"):
        make_answer(session, consultation.id)
    with pytest.raises(Conflict, match="another reason"):
        withdraw_consultation(session, consultation, "Ett annat skäl.")
    results = show_results(session, tree, consultation)
    assert results.status == "withdrawn"
    assert results.withdrawal_reason == "Felstavad."
    assert results.answers == 0
    assert set(results.counts) == {None}
    freeze_clock(monkeypatch, consultation.closes_at)
    assert not open_or_close_one(session, tree, CIPHER)
    names = [name for name, _ in published_events(session)]
    assert names == ["consultation_opened", "consultation_withdrawn"]


def test_closed_consultation_cannot_be_withdrawn(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    planned = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    closed = make_consultation(session)
    withdraw_consultation(session, planned, "Felstavad.")
    freeze_clock(monkeypatch, NOW + HOUR)

    assert open_or_close_one(session, units.load_tree(session), CIPHER)
    with pytest.raises(Conflict, match="closed"):
        withdraw_consultation(session, closed, "Felstavad.")
    assert not open_or_close_one(session, units.load_tree(session), CIPHER)
    assert planned.status == "withdrawn"
    assert closed.status == "closed"


def test_unit_recorded_at_the_opening_decides_who_may_answer(session: Session) -> None:
    asked = make_consultation(session, unit="0001")
    moved_out = next_member("0001")
    moved_in = next_member("0002")
    earlier = next_member("0002")
    moves = [(moved_out, "0002", HOUR), (moved_in, "0001", HOUR), (earlier, "0001", -HOUR)]
    for member_id, unit, delay in moves:
        data = TransferredData(member_id=member_id, to_unit=unit, on=date(2021, 1, 1), revision=2)
        event = Event(uuid4(), "membership", "", (NOW + delay).isoformat(), data, 1, "one")
        store_units(session, [event], lambda data: (data.on, data.to_unit))

    members = [CurrentMember(member_id, unit, NOW) for member_id, unit, _ in moves]
    tree = units.load_tree(session)
    assert [len(list_own_questions(session, tree, member)) for member in members] == [1, 0, 1]
    for member_id in (moved_out, earlier):
        make_answer(session, asked.id, member_id=member_id)
    with pytest.raises(Forbidden, match="when it opened"):
        make_answer(session, asked.id, member_id=moved_in)


def test_moving_a_unit_does_not_change_who_may_answer(session: Session) -> None:
    inside, outside = (session.get_one(units.Unit, code) for code in ("0001", "0002"))
    district = inside.parent
    outside.parent = "SE"
    asked = make_consultation(session, unit=district)
    inside.parent = "SE"
    outside.parent = district
    members = [CurrentMember(next_member(unit), unit, NOW) for unit in ("0001", "0002")]
    tree = units.load_tree(session)

    assert [len(list_own_questions(session, tree, member)) for member in members] == [1, 0]
    make_answer(session, asked.id, member_id=members[0].id)
    with pytest.raises(Forbidden, match="when it opened"):
        make_answer(session, asked.id, member_id=members[1].id)


def test_draft_with_fewer_statements_or_other_units_is_not_a_retry(
    session: Session, tree: Tree
) -> None:
    draft = ConsultationRequest(unit="SE", question="Vad tycker du?", statements=["Fler tåg."])
    assert [plan_consultation(session, tree, draft).is_new for _ in range(2)] == [True, False]
    for changed in (replace(draft, statements=None), replace(draft, units=["norr"])):
        with pytest.raises(Conflict, match="id is taken"):
            plan_consultation(session, tree, changed)
