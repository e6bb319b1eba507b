"""Only a unit's board sees its board meetings."""

from dataclasses import replace
from datetime import timedelta
from itertools import permutations
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid, NotFound
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from services.campaign.activities.boards import SeatData, StartedSeatData, boards_of_member
from services.campaign.activities.kinds import find_faults
from services.campaign.activities.mail_lookups import queries as mail_lookups
from services.campaign.activities.mail_lookups import weekly_overview
from services.campaign.activities.schemas import ActivityChange
from services.campaign.activities.signups import schemas
from services.campaign.activities.signups import use_cases as signups
from services.campaign.activities.use_cases import change_activity
from services.campaign.members.changes import erase_members
from services.campaign.members.merges import merge_members
from services.campaign.members.privacy import history_of
from services.campaign.members.signups import release_signups, restore_signups
from tests.access.client import ok, signed_in
from tests.campaign.activities.boards import DAY, appoint, deliver
from tests.campaign.activities.participants import activities, sign_up
from tests.campaign.factories.activities import NOW, make_activity
from tests.campaign.factories.organisation import ANNA, BO
from tests.campaign.factories.outbox import published_names
from tests.conftest import System

frozen = pytest.mark.frozen(now=NOW)


@frozen
@pytest.mark.parametrize(
    ("role", "more", "is_seen"),
    [
        ("treasurer", {}, True),
        ("elected_office", {"sphere": "party"}, True),
        ("elected_office", {"sphere": "public"}, False),
        ("nominating_committee", {}, False),
        ("mentor", {}, False),
        ("chair", {"unit": "skane"}, False),
    ],
)
def test_own_pages_show_board_meeting_to_its_board(
    session: Session, role: str, more: dict[str, str], is_seen: bool
) -> None:
    make_activity(session, kind="board_meeting")
    appoint(session, ANNA, role, **more)

    assert bool(activities(session, ANNA)) == is_seen


@frozen
def test_outsider_cannot_be_signed_up(session: Session) -> None:
    meeting = make_activity(session, kind="board_meeting")

    with pytest.raises(NotFound):
        sign_up(session, BO, meeting)
    with pytest.raises(Invalid, match="for the board"):
        signups.sign_up(session, meeting, schemas.SignupRequest(member_id=BO))


@frozen
def test_ended_role_hides_meeting_despite_signup(session: Session) -> None:
    end = appoint(session, ANNA, "secretary")
    meeting = make_activity(session, kind="board_meeting")
    sign_up(session, ANNA, meeting)

    def traces() -> list[int]:
        seated = mail_lookups.participants_of(session, meeting).seated
        return [len(activities(session, ANNA)), len(seated)]

    assert traces() == [1, 1]
    assert history_of(session, [ANNA]) == []
    assert weekly_overview.calendars_of(session, load_tree(session), "SE").items == []
    deliver(session, "ended", end)
    assert traces() == [0, 0]


@frozen
def test_seat_follows_merge_void_and_erasure(session: Session) -> None:
    end = appoint(session, BO, "secretary")
    merge_members(session, BO, ANNA)
    assert boards_of_member(session, ANNA) == {"1280"}
    deliver(session, "voided", replace(end, revision=1))
    assert boards_of_member(session, ANNA) == set()

    appoint(session, BO, "chair")
    erase_members(session, {ANNA})
    appoint(session, ANNA, "treasurer")
    assert boards_of_member(session, ANNA) == set()


@frozen
@pytest.mark.parametrize("order", list(permutations(["anna_starts", "anna_voided", "bo_starts"])))
def test_corrected_role_goes_to_its_new_holder_in_any_event_order(
    session: Session, order: tuple[str, ...]
) -> None:
    # A correction publishes a void and a new start, which both have the next revision.
    annas = SeatData(role_id=uuid4(), member_id=ANNA, unit="1280", role="treasurer")
    start = StartedSeatData(**vars(annas), started_on=DAY)
    events = {
        "anna_starts": ("started", start),
        "anna_voided": ("voided", replace(annas, revision=1)),
        "bo_starts": ("started", replace(start, member_id=BO, revision=1)),
    }

    for name in order:
        deliver(session, *events[name])

    assert boards_of_member(session, ANNA) == set()
    assert boards_of_member(session, BO) == {"1280"}


@frozen
def test_removed_kind_stays_changeable_and_hidden(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    meeting = make_activity(session, kind="board_meeting")
    tree = load_tree(session)
    monkeypatch.delitem(PROGRAMME.activity_kinds, "board_meeting")

    change_activity(session, tree, meeting, ActivityChange(title="Budget"))

    assert meeting.title == "Budget"
    assert activities(session, ANNA) == []
    with pytest.raises(Invalid, match="members only"):
        change_activity(session, tree, meeting, ActivityChange(open=True))


@frozen
@pytest.mark.parametrize("kind", ["members_meeting", "annual_meeting"])
def test_members_meeting_is_closed_without_reason(session: Session, kind: str) -> None:
    assert not make_activity(session, kind=kind).open
    assert len(activities(session, ANNA)) == 1


def test_board_meeting_is_hidden_from_officers_above(embedded: System) -> None:
    own, above = (signed_in(embedded, "chair", unit) for unit in ("1262", "skane"))
    day = clock.today() + timedelta(days=3)
    times = {"starts_at": f"{day}T16:00:00Z", "ends_at": f"{day}T18:00:00Z"}
    body = {"unit": "1262", "kind": "board_meeting", "title": "Hemligt", "mode": "physical"} | times
    meeting_id = ok(own.call("POST", "campaign", "/activities", body))["id"]
    embedded.settle()
    path = f"/activities/{meeting_id}"

    for read_path in (
        "/activities?unit=1262",
        "/activities.csv?unit=1262",
        path,
        f"{path}/summary",
    ):
        assert "Hemligt" in own.call("GET", "campaign", read_path).text
        assert "Hemligt" not in above.call("GET", "campaign", read_path).text
        assert "Hemligt" not in embedded.call("GET", "campaign", read_path).text
    assert "Hemligt" in own.call("GET", "campaign", "/me/activities").text
    assert "Hemligt" not in own.call("GET", "campaign", "/units/1262/calendar.ics").text
    invitation = {"unit": "1262", "kind": "activity", "about_id": meeting_id}
    refusals = [
        above.call("GET", "campaign", f"{path}/signups"),
        above.call("GET", "campaign", f"{path}/attendance"),
        above.call("PATCH", "campaign", f"{path}/series", {"title": "Öppet"}),
        above.call("POST", "campaign", f"{path}/cancel", {"reason": "other"}),
        above.call("POST", "campaign", "/activities", body),
        own.call("POST", "mail", "/invitations", invitation),
    ]
    assert [refusal.status_code for refusal in refusals] == [404, 404, 404, 404, 422, 422]
    assert "Only the board" in refusals[-1].text


@frozen
def test_kind_with_only_closed_activities_cannot_be_removed(session: Session) -> None:
    for kind in ("board_meeting", "decision_meeting", "theme_meeting"):
        make_activity(session, kind=kind)
    kept = {"social": PROGRAMME.activity_kinds["social"]}

    faults = find_faults(session, replace(PROGRAMME, activity_kinds=kept))

    keys = {fault.key for fault in faults}
    assert keys == {"activity_kinds.board_meeting", "activity_kinds.decision_meeting"}
    assert find_faults(session, PROGRAMME) == []


@frozen
def test_board_seat_is_released_once_and_confirmed_after_reelection(session: Session) -> None:
    ending = appoint(session, ANNA, "treasurer")
    sign_up(session, ANNA, make_activity(session, kind="board_meeting"))
    for _ in range(2):
        deliver(session, "ended", ending)
    deliver(session, "ended", appoint(session, ANNA, "treasurer"))
    release_signups(session, [ANNA])
    assert published_names(session)[1:] == ["signup_recorded", "seat_released"] * 2


@frozen
def test_former_board_member_is_not_told_of_a_seat_until_reelected(session: Session) -> None:
    appoint(session, BO, "chair")
    ending = appoint(session, ANNA, "treasurer")
    meeting = make_activity(session, kind="board_meeting", capacity=1)
    sign_up(session, BO, meeting)
    sign_up(session, ANNA, meeting)
    deliver(session, "ended", ending)
    earlier = len(published_names(session))

    release_signups(session, [BO])
    assert published_names(session)[earlier:] == ["seat_released"], "only Bo is told"

    appoint(session, ANNA, "treasurer")
    assert published_names(session)[earlier:] == ["seat_released", "signup_recorded"]


@frozen
def test_former_board_member_is_not_told_of_a_restored_signup(session: Session) -> None:
    ending = appoint(session, ANNA, "treasurer")
    sign_up(session, ANNA, make_activity(session, kind="board_meeting"))
    release_signups(session, [ANNA])
    deliver(session, "ended", ending)
    earlier = published_names(session)

    restore_signups(session, [ANNA])

    assert published_names(session) == earlier
