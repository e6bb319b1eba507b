"""What an edit says that it did, and what its undo cannot return. See `test_generated_undos.py`."""

from datetime import timedelta
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.domain.organisation.units import UnitMergeData, load_tree
from infra.localisation import clock
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.edits.models import LIFETIME, MAX_EDITS, delete_expired_edits
from services.campaign.activities.edits.schemas import SeriesCancelRequest, SeriesChange
from services.campaign.activities.edits.undo import undo_edit
from services.campaign.activities.edits.use_cases import make_edit
from services.campaign.activities.models import Activity
from services.campaign.activities.schemas import ActivityChange
from services.campaign.activities.series import SeriesRequest, plan_series, take_down_series
from services.campaign.activities.use_cases import (
    cancel_activity,
    change_activity,
    restore_activity,
)
from services.campaign.member_merges import store_merge
from services.campaign.members.changes import erase_members
from services.campaign.members.departures import release_duties
from services.campaign.members.privacy import SECTIONS
from services.campaign.members.unit_merges import hand_over
from tests.campaign.factories.activities import NOW, activity_request, make_activity, sign_up
from tests.campaign.factories.organisation import ANNA, BO, CILLA
from tests.campaign.factories.outbox import published_data

pytestmark = pytest.mark.frozen(now=NOW)
LINK = "https://meet.example/rum"


@pytest.fixture
def dates(session: Session) -> list[Activity]:
    first = activity_request(place="Aulan", capacity=1, leader_id=ANNA)
    plan_series(session, load_tree(session), SeriesRequest(**vars(first), every="week", count=4))
    return list(session.scalars(select(Activity).order_by(Activity.starts_at)))


def change(session: Session, activity: Activity, **values: Any) -> UUID:
    request = SeriesChange(**values)
    make_edit(session, load_tree(session), activity, request)
    return request.edit_id


def undo(session: Session, activity: Activity, edit_id: UUID) -> list[tuple[int, str]]:
    """Return the day of the month and the part of all that stays."""
    result = undo_edit(session, load_tree(session), activity, edit_id)
    assert undo_edit(session, load_tree(session), activity, edit_id) == result
    return [(kept.day.day, kept.part) for kept in result.kept]


def test_edit_and_its_repetition_say_what_was_changed_and_skipped(
    session: Session, dates: list[Activity]
) -> None:
    change(session, dates[1], only_this=True, place="Parken")
    cancel_activity(session, dates[2], "weather")
    sign_up(session, dates[3])
    request = SeriesChange(place="Skolan", capacity=30)

    result, repeated = (make_edit(session, load_tree(session), dates[0], request) for _ in range(2))

    assert result == repeated
    assert [day.day for day in result.days] == [2, 9, 23]
    assert [(occasion.day.day, occasion.reason) for occasion in result.skipped] == [
        (9, "own"),
        (16, "cancelled"),
    ]
    assert result.tells_participants


def test_restored_date_has_followed_its_series(session: Session, dates: list[Activity]) -> None:
    cancel_activity(session, dates[2], "weather")
    later_end = dates[2].ends_at + timedelta(hours=1)
    change(session, dates[0], place="Skolan", ends_at=dates[0].ends_at + timedelta(hours=1))

    restore_activity(session, dates[2])

    assert dates[2].place == "Skolan"
    assert dates[2].ends_at == later_end


def test_corrected_form_is_undone_whole(session: Session, dates: list[Activity]) -> None:
    edit_id = change(session, dates[0], place="Skolan")
    change(session, dates[0], edit_id=edit_id, place="Parken", title="Ny")

    assert undo(session, dates[0], edit_id) == []
    assert {(occasion.place, occasion.title) for occasion in dates} == {("Aulan", "Skolan i Malmö")}


@pytest.mark.parametrize("order", [1, -1])
def test_two_edits_can_be_undone_in_any_order(
    session: Session, dates: list[Activity], order: int
) -> None:
    edit_ids = [change(session, dates[0], place=place) for place in ("Skolan", "Parken")]
    for edit_id in edit_ids[::order]:
        undo(session, dates[0], edit_id)
    assert {occasion.place for occasion in dates} == {"Aulan"}


def test_undo_names_the_later_work_that_stands(session: Session, dates: list[Activity]) -> None:
    sign_up(session, dates[0])
    edit_id = change(session, dates[0], place="Skolan", capacity=2, leader_id=BO)
    sign_up(session, dates[0])
    change_activity(session, load_tree(session), dates[1], ActivityChange(place="Parken"))
    dates[2].leader_answer = "accepted"
    dates[3].leader_answer = "declined"

    assert undo(session, dates[0], edit_id) == [(2, "seats"), (9, "place"), (16, "leader")]
    assert [occasion.capacity for occasion in dates] == [2, 1, 1, 1]
    assert [occasion.place for occasion in dates] == ["Aulan", "Parken", "Aulan", "Aulan"]
    assert [occasion.leader_id for occasion in dates] == [ANNA, ANNA, BO, ANNA]


def test_member_who_waits_again_is_told(session: Session, dates: list[Activity]) -> None:
    _, waiting = (sign_up(session, dates[0]) for _ in range(2))

    undo(session, dates[0], change(session, dates[0], capacity=2))

    latest = published_data(session, "signup_recorded")[-1]
    assert latest["signup_id"] == str(waiting.id)
    assert latest["waiting"] is True
    assert len(published_data(session, "signup_recorded")) == 3


def test_returned_leader_follows_a_merge(session: Session, dates: list[Activity]) -> None:
    dates[0].leader_answer, dates[0].leader_is_public = "accepted", True
    edit_id = change(session, dates[0], leader_id=BO)
    store_merge(session, ANNA, CILLA)

    undo(session, dates[0], edit_id)

    assert dates[0].leader_id == CILLA
    assert dates[0].leader_answer == "asked"
    assert not dates[0].leader_is_public


@pytest.mark.parametrize("has_left", [False, True])
def test_hosted_meeting_gets_its_link_back_unless_the_host_has_left(
    session: Session, has_left: bool
) -> None:
    meeting = make_activity(session, mode="remote", link=LINK, leader_id=ANNA)
    meeting.is_hosted = True
    request = SeriesCancelRequest(reason="weather", only_this=True)
    make_edit(session, load_tree(session), meeting, request)
    if has_left:
        release_duties(session, [ANNA])

    kept = undo(session, meeting, request.edit_id)

    assert bool(kept) == has_left
    assert meeting.status == ("cancelled" if has_left else "planned")
    assert meeting.link == (None if has_left else LINK)


def test_undo_leaves_a_date_that_another_unit_has_taken_over(
    session: Session, dates: list[Activity]
) -> None:
    request = SeriesCancelRequest(reason="weather", only_this=True)
    edit_id = change(session, dates[0], title="Ny")
    make_edit(session, load_tree(session), dates[0], request)
    hand_over(session, UnitMergeData(code="1280", into="1281", merged_on=dates[3].held_on))

    undo(session, dates[0], edit_id)

    assert dates[3].unit == "1281"
    assert [occasion.title == "Ny" for occasion in dates] == [
        occasion.unit != dates[0].unit for occasion in dates
    ]


@pytest.mark.parametrize("cause", ["age", "erasure", "takedown", "other_date"])
def test_edit_that_is_gone_is_refused(
    session: Session, dates: list[Activity], monkeypatch: pytest.MonkeyPatch, cause: str
) -> None:
    edit_id = change(session, dates[0], leader_id=BO)
    if cause == "age":
        monkeypatch.setattr(clock, "now", lambda: NOW + LIFETIME + timedelta(seconds=1))
    elif cause == "erasure":
        erase_members(session, [ANNA])
    elif cause == "takedown":
        take_down_series(session, dates[0], ["1280"])
    delete_expired_edits(session)

    with pytest.raises(Conflict, match="no longer be undone"):
        undo(session, dates[cause == "other_date"], edit_id)


def test_export_has_the_leaders_whom_only_an_edit_names(
    session: Session, dates: list[Activity]
) -> None:
    dates[0].leader_answer = "accepted"
    undo(session, dates[0], change(session, dates[0], leader_id=BO))
    read = SECTIONS["leader_in_edits"].read

    former = read(session, [ANNA])

    assert [row["held_on"] for row in former] == [activity.held_on for activity in dates]
    assert [row["answer"] for row in former] == ["accepted", "asked", "asked", "asked"]
    edited = {"title": dates[0].title, "unit": "1280", "held_on": dates[0].held_on}
    assert read(session, [BO]) == [edited | {"changed_at": NOW}]
    assert read(session, [CILLA]) == []


def test_restored_dates_are_announced_apart_from_moved_ones(
    session: Session, dates: list[Activity]
) -> None:
    cancel_activity(session, dates[1], "weather")
    with grouped_announcements(session):
        change_activity(session, load_tree(session), dates[0], ActivityChange(place="Ladan"))
        restore_activity(session, dates[1])

    events = published_data(session, "activity_moved")
    assert [event.get("restored") for event in events] == [None, True]
    assert [event.get("activity_ids") for event in events] == [None, None]


def test_only_the_latest_edits_of_a_series_can_be_undone(
    session: Session, dates: list[Activity]
) -> None:
    ids = [change(session, dates[0], place=f"Sal {number}") for number in range(MAX_EDITS + 1)]

    assert undo(session, dates[0], ids[1]) == [(day, "place") for day in (2, 9, 16, 23)]
    with pytest.raises(Conflict, match="no longer be undone"):
        undo(session, dates[0], ids[0])


def test_corrected_form_becomes_too_old_as_a_whole(session: Session, dates: list[Activity]) -> None:
    edit_id = change(session, dates[0], title="Ny")
    change(session, dates[0], edit_id=edit_id, title="Nyare")
    for number in range(MAX_EDITS - 1):
        change(session, dates[0], place=f"Sal {number}")

    with pytest.raises(Conflict, match="no longer be undone"):
        undo(session, dates[0], edit_id)
