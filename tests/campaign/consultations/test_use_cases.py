"""Tests for planning, answering and withdrawing consultations."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.context import Context, working_on
from infra.errors import Conflict, Forbidden, Invalid, NotFound
from infra.organisation import units
from services.campaign.consultations.models import Answer
from services.campaign.consultations.results import show_results
from services.campaign.consultations.schedule import open_or_close_one
from services.campaign.consultations.use_cases import (
    answer_consultation,
    drop_double_answers,
    erase_respondents,
    has_answered,
    withdraw_consultation,
)
from services.campaign.known_members import store_erased, store_merge, void_merge
from services.campaign.members.changes import erase_members, merge_members
from tests.campaign.factories.areas import freeze_clock
from tests.campaign.factories.consultations import (
    HOUR,
    NOW,
    add_two_districts,
    answer_request,
    make_answer,
    make_consultation,
    next_member,
)
from tests.campaign.factories.outbox import published_events

LATER = timedelta(days=367)

pytestmark = [pytest.mark.frozen(now=NOW), pytest.mark.sample.with_args(add_two_districts)]


def answers(session: Session) -> list[tuple[UUID | None, int]]:
    """Return (member id, option) for each stored answer, sorted by option."""
    rows = session.execute(select(Answer.member_id, Answer.option).order_by(Answer.option))
    return [(member_id, option) for member_id, option in rows]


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


def test_replayed_answer_publishes_one_anonymous_event(session: Session) -> None:
    consultation = make_consultation(session, unit="norr", units=["0001", "0002"])
    request = answer_request(id=uuid4(), unit="0001-by", option=2)
    tree = units.load_tree(session)
    first, new = answer_consultation(session, tree, consultation.id, *request)
    replayed, newer = answer_consultation(session, tree, consultation.id, *request)

    assert (new, newer) == (True, False)
    assert replayed.id == first.id
    expected = {"consultation_id": str(consultation.id), "unit": "0001-by"}
    assert published_events(session)[1:] == [("consultation_answered", expected)]


@pytest.mark.parametrize("changes", [{}, {"option": 1}])
def test_second_answer_from_same_member_conflicts(
    session: Session, changes: dict[str, Any]
) -> None:
    consultation, member_id = make_consultation(session), next_member()
    make_answer(session, consultation.id, member_id=member_id)

    with pytest.raises(Conflict, match="already answered"):
        make_answer(session, consultation.id, member_id=member_id, **changes)
    assert answers(session) == [(member_id, 0)]
    assert len(published_events(session)) == 2


def test_another_caller_cannot_discover_an_answer_by_replaying_guesses(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation, tree = make_consultation(session), units.load_tree(session)
    request = answer_request(option=1)
    with working_on(Context(caller="anna")):
        answer_consultation(session, tree, consultation.id, *request)

    for instant, reason in ((NOW, "already answered"), (NOW + HOUR, "closed")):
        freeze_clock(monkeypatch, instant)
        with working_on(Context(caller="anna")):
            assert not answer_consultation(session, tree, consultation.id, *request)[1]
        for option in range(3):
            for request_id in (request[0].id, uuid4()):
                guess = answer_request(member_id=request[1], id=request_id, option=option)
                with working_on(Context(caller="bo")), pytest.raises(Conflict, match=reason):
                    answer_consultation(session, tree, consultation.id, *guess)


def test_answer_id_cannot_be_reused_by_another_member(session: Session) -> None:
    consultation, key = make_consultation(session), uuid4()
    make_answer(session, consultation.id, id=key)
    with pytest.raises(Conflict):
        make_answer(session, consultation.id, id=key)


@pytest.mark.parametrize("unit", ["0002", "0003", "norr"])
def test_member_outside_consulted_units_cannot_answer(session: Session, unit: str) -> None:
    consultation = make_consultation(session, unit="norr", units=["0001", "0001-by"])
    with pytest.raises(Forbidden, match="does not ask"):
        make_answer(session, consultation.id, unit=unit)
    assert answers(session) == []


def test_answer_with_unknown_option_is_refused(session: Session) -> None:
    with pytest.raises(Invalid) as refused:
        make_answer(session, make_consultation(session).id, option=3)
    assert list(refused.value.errors) == ["option"]
    assert answers(session) == []


def test_answers_are_refused_before_opening_and_after_closing(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation, request = (
        make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR),
        answer_request(),
    )
    tree = units.load_tree(session)
    with pytest.raises(Conflict, match="planned"):
        make_answer(session, consultation.id)
    freeze_clock(monkeypatch, NOW + HOUR)
    first, _ = answer_consultation(session, tree, consultation.id, *request)
    freeze_clock(monkeypatch, NOW + 2 * HOUR)
    with pytest.raises(Conflict, match="closed"):
        make_answer(session, consultation.id)

    # A phone that replays an accepted answer after closing still gets the stored answer.
    replayed, new = answer_consultation(session, tree, consultation.id, *request)
    assert (replayed.id, new) == (first.id, False)
    with pytest.raises(NotFound):
        make_answer(session, uuid4())


def test_first_answer_opens_consultation_if_scheduled_job_is_late(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    freeze_clock(monkeypatch, NOW + HOUR)
    make_answer(session, consultation.id)
    make_answer(session, consultation.id)

    names = [name for name, _ in published_events(session)]
    assert names == ["consultation_opened", "consultation_answered", "consultation_answered"]


def test_answer_is_anonymised_when_member_is_erased(session: Session) -> None:
    consultation, member_id = make_consultation(session), next_member()
    make_answer(session, consultation.id, member_id=member_id)
    store_erased(session, {member_id})
    erase_respondents(session, {member_id})
    session.expire_all()

    assert answers(session) == [(None, 0)]
    with pytest.raises(Forbidden, match="no longer a member"):
        make_answer(session, make_consultation(session).id, member_id=member_id)


def test_merged_answer_counts_for_survivor_until_merge_is_undone(session: Session) -> None:
    consultation, member_id, into_id = make_consultation(session), next_member(), next_member()
    request = answer_request(id=uuid4(), member_id=member_id)
    tree = units.load_tree(session)
    first, _ = answer_consultation(session, tree, consultation.id, *request)
    store_merge(session, member_id, into_id)
    drop_double_answers(session, into_id)
    session.expire_all()

    assert has_answered(session, consultation.id, into_id)
    replayed, new = answer_consultation(session, tree, consultation.id, *request)
    assert (replayed.id, new) == (first.id, False)
    with pytest.raises(Conflict):
        make_answer(session, consultation.id, member_id=member_id, option=1)

    void_merge(session, member_id, revision=1)
    with pytest.raises(Conflict):
        make_answer(session, consultation.id, member_id=member_id, option=1)
    make_answer(session, consultation.id, member_id=into_id, option=1)
    assert answers(session) == [(member_id, 0), (into_id, 1)]


def test_erasing_survivor_anonymises_answer_of_duplicate(session: Session) -> None:
    member_id, between, into_id = next_member(), next_member(), next_member()
    make_answer(session, make_consultation(session).id, member_id=member_id, option=0)
    merge_members(session, member_id, between)
    merge_members(session, between, into_id)
    erase_members(session, {into_id})
    assert answers(session) == [(None, 0)]


def test_merge_deletes_duplicate_answer_unless_consultation_is_closed(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    member_id, into_id = next_member(), next_member()
    open_, closing = (
        make_consultation(session, closes_at=NOW + 2 * HOUR),
        make_consultation(session),
    )
    for consultation in (open_, closing):
        make_answer(session, consultation.id, member_id=member_id, option=0)
        make_answer(session, consultation.id, member_id=into_id, option=1)
    freeze_clock(monkeypatch, NOW + HOUR)
    merge_members(session, member_id, into_id)

    assert answers(session) == [(None, 0), (into_id, 1), (into_id, 1)]


def test_withdrawn_consultation_has_no_answers_or_results(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    tree, consultation = units.load_tree(session), make_consultation(session)
    make_answer(session, consultation.id)

    for _ in range(2):
        withdraw_consultation(session, consultation, "Felstavad.")

    assert answers(session) == []
    with pytest.raises(Conflict, match="withdrawn"):
        make_answer(session, consultation.id)
    with pytest.raises(Conflict, match="another reason"):
        withdraw_consultation(session, consultation, "Ett annat skäl.")
    results = show_results(session, tree, consultation, "SE")
    assert (results.status, results.withdrawal_reason) == ("withdrawn", "Felstavad.")
    assert (results.answers, set(results.counts)) == (0, {None})
    freeze_clock(monkeypatch, consultation.closes_at)
    assert not open_or_close_one(session, tree)
    names = [name for name, _ in published_events(session)]
    assert names == ["consultation_opened", "consultation_answered", "consultation_withdrawn"]


def test_closed_consultation_cannot_be_withdrawn(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    planned = make_consultation(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    closed = make_consultation(session)
    withdraw_consultation(session, planned, "Felstavad.")
    freeze_clock(monkeypatch, NOW + HOUR)

    with pytest.raises(Conflict, match="closed"):
        withdraw_consultation(session, closed, "Felstavad.")
    assert open_or_close_one(session, units.load_tree(session))
    assert not open_or_close_one(session, units.load_tree(session))
    assert (planned.status, closed.status) == ("withdrawn", "closed")
