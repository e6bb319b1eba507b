"""Departures, lapses and transfers that are reported after a later merge of units."""

from datetime import date, timedelta
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation.units import Unit, load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.merges import merge_on_request
from services.membership.organisation.units import lock_tree
from services.membership.register.lapses.counts import publish_lapses
from services.membership.register.lapses.preview import preview_lapses
from services.membership.register.lists.voting_roll import RollQuery, read_roll
from services.membership.register.merging.merges import MergeRequest, merge_as_rejoin
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorships import Mentorship, MentorshipRequest, start_mentorship
from tests.membership.factories.changes import LATER, LEFT, Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import (
    JOINED,
    leave,
    published_events,
    stored_member,
    transfer,
)

CLOSED = "1281"
SUCCESSOR = "1280"
OTHER = "0114"


class Register(Changes):
    def merge_units(self) -> None:
        with self.database.transaction() as session:
            merge_on_request(session, lock_tree(session), CLOSED, SUCCESSOR)

    def merge_return(self, duplicate_id: UUID, former_id: UUID) -> None:
        request = MergeRequest(into=former_id, rejoins=True)
        with self.database.transaction() as session:
            tree = load_tree(session)
            merge_as_rejoin(session, tree, self.vault, duplicate_id, request, lambda _: None)

    def voters(self, unit: str, day: date) -> list[UUID]:
        query = RollQuery(unit=unit, day=day)
        with self.database.read_only() as session:
            roll = read_roll(session, load_tree(session), self.vault, query, lambda _: True)
        return [voter.id for voter in roll.voters]

    def history(self) -> list[tuple[str, str, date]]:
        """Return the transfers and departures that were published and not voided."""
        entries: list[tuple[str, str, date]] = []
        for name, data in published_events(self.database):
            if name == "membership_voided":
                entries.clear()
            elif name == "member_transferred":
                entries.append((data["from_unit"], data["to_unit"], date.fromisoformat(data["on"])))
            elif name == "member_left":
                entries.append((data["unit"], "left", date.fromisoformat(data["left_on"])))
        return entries

    def end_of(self, model: type[HeldRole | Mentorship]) -> date | None:
        with self.database.read_only() as session:
            return session.scalars(select(model.ended_on)).one()


@pytest.fixture
def do(database: Database, vault: Vault) -> Register:
    return Register(database, vault)


@pytest.fixture
def eva(do: Register) -> UUID:
    """The secretary of a branch that was merged today. She has lapsed."""
    member_id = do.join(unit=CLOSED, paid_until=LEFT)
    create_role(
        do.database, role_request(member_id, role="secretary", unit=CLOSED, started_on=JOINED)
    )
    do.merge_units()
    return member_id


def test_departure_counts_for_the_unit_of_its_day(do: Register, eva: UUID) -> None:
    do.leave(eva)

    assert do.history() == [(CLOSED, "left", LEFT)]
    assert do.end_of(HeldRole) == LEFT


def test_successor_keeps_the_record(do: Register, eva: UUID) -> None:
    do.leave(eva)

    assert stored_member(do.database, eva).unit == SUCCESSOR


def test_voided_departure_lets_the_merge_count_again(do: Register, eva: UUID) -> None:
    do.leave(eva)

    do.void_departure(eva)

    assert do.history() == [(CLOSED, SUCCESSOR, clock.today())]
    assert do.end_of(HeldRole) == clock.today()


def test_departure_can_be_corrected_across_the_merge(do: Register, eva: UUID) -> None:
    today = clock.today()
    do.leave(eva)

    do.correct(eva, left_on=today)
    assert do.history() == [(CLOSED, SUCCESSOR, today), (SUCCESSOR, "left", today)]

    do.correct(eva, left_on=LATER)
    assert do.history() == [(CLOSED, "left", LATER)]
    assert do.end_of(HeldRole) == LATER


def test_new_membership_does_not_inherit_the_merge(do: Register, eva: UUID) -> None:
    do.leave(eva)
    do.rejoin(eva)

    do.correct(eva, source="recruiter")

    assert do.history() == [(CLOSED, "left", LEFT)]


def test_new_membership_can_repeat_a_transfer_that_did_not_count(do: Register) -> None:
    member_id = do.join(unit=SUCCESSOR)
    transfer(do.database, member_id, OTHER, LATER)
    do.leave(member_id)
    do.rejoin(member_id)

    transfer(do.database, member_id, OTHER, LATER)

    assert do.history() == [(SUCCESSOR, "left", LEFT), (SUCCESSOR, OTHER, LATER)]


def test_transfers_on_the_day_of_a_return_stay_with_their_own_memberships(do: Register) -> None:
    member_id = do.join(unit=OTHER)
    transfer(do.database, member_id, CLOSED, LATER)
    leave(do.database, member_id, LATER)
    do.rejoin(member_id)
    transfer(do.database, member_id, OTHER, LATER)

    do.correct(member_id, unit=CLOSED)

    first_membership = [(OTHER, CLOSED, LATER), (CLOSED, "left", LATER)]
    assert do.history() == [*first_membership, (CLOSED, OTHER, LATER)]


def test_voided_departure_connects_the_transfers_of_one_day_in_order(do: Register) -> None:
    member_id = do.join(unit=OTHER)
    transfer(do.database, member_id, CLOSED, LEFT)
    do.leave(member_id)
    do.rejoin(member_id)
    transfer(do.database, member_id, OTHER, LATER)

    do.void_departure(member_id)

    assert do.history() == [
        (OTHER, CLOSED, LEFT),
        (CLOSED, SUCCESSOR, LATER),
        (SUCCESSOR, OTHER, LATER),
    ]


def test_voided_departure_drops_its_transfers_after_the_return(do: Register, eva: UUID) -> None:
    do.leave(eva)
    do.rejoin(eva)

    do.void_departure(eva)

    assert do.history() == [(CLOSED, SUCCESSOR, LATER)]


def test_return_under_a_new_record_counts_for_the_unit_of_its_day(do: Register) -> None:
    former_id = do.join(unit=OTHER)
    do.leave(former_id)
    duplicate_id = do.join(unit=CLOSED, joined_on=LATER)
    do.merge_units()

    do.merge_return(duplicate_id, former_id)

    assert stored_member(do.database, former_id).joined_unit == CLOSED
    assert do.history() == [(OTHER, "left", LEFT), (CLOSED, SUCCESSOR, clock.today())]


@pytest.mark.parametrize("is_voided", [False, True])
def test_return_after_a_late_departure_changes_no_past_roll(do: Register, is_voided: bool) -> None:
    moved_on = clock.today() - timedelta(days=10)
    member_id = do.join(unit=OTHER)
    transfer(do.database, member_id, SUCCESSOR, moved_on)
    do.leave(member_id)

    do.merge_return(do.join(unit=OTHER, joined_on=clock.today()), member_id)
    if is_voided:
        do.void_departure(member_id)

    assert do.voters(SUCCESSOR, moved_on) == [member_id]
    assert do.voters(OTHER, moved_on) == []
    assert do.voters(OTHER, moved_on - timedelta(days=1)) == [member_id]


def test_voided_return_gives_back_a_transfer_after_the_departure(do: Register) -> None:
    member_id = do.join(unit=OTHER)
    transfer(do.database, member_id, CLOSED, LATER)
    do.leave(member_id)
    duplicate_id = do.join(unit=OTHER, joined_on=clock.today())
    do.merge_return(duplicate_id, member_id)

    do.void_merge(duplicate_id)

    assert stored_member(do.database, member_id).unit == CLOSED
    assert do.history() == [(OTHER, "left", LEFT)]


def test_voided_return_leaves_no_record_in_a_merged_unit(do: Register) -> None:
    member_id = do.join(unit=CLOSED)
    do.leave(member_id)
    duplicate_id = do.join(unit=OTHER, joined_on=LATER)
    do.merge_return(duplicate_id, member_id)
    do.merge_units()

    do.void_merge(duplicate_id)

    assert stored_member(do.database, member_id).unit == SUCCESSOR
    assert do.history() == [(CLOSED, "left", LEFT)]


def test_successor_gets_a_member_who_left_earlier_on_the_same_day(do: Register) -> None:
    today = clock.today()
    member_id = do.join(unit=CLOSED)
    leave(do.database, member_id, today)

    do.merge_units()

    assert stored_member(do.database, member_id).unit == SUCCESSOR
    assert do.history() == [(CLOSED, SUCCESSOR, today), (SUCCESSOR, "left", today)]


@pytest.fixture
def mentor_id(do: Register) -> UUID:
    mentor_id = do.join(unit=CLOSED)
    create_role(do.database, role_request(mentor_id, role="mentor", unit=CLOSED, started_on=JOINED))
    mentee_id = do.join(unit=CLOSED)
    request = MentorshipRequest(
        mentor_id=mentor_id, mentee_id=mentee_id, unit=CLOSED, started_on=JOINED
    )
    with do.database.transaction() as session:
        start_mentorship(session, load_tree(session), request)
    return mentor_id


def test_voided_departure_reopens_no_mentorship_in_the_closed_unit(
    do: Register, mentor_id: UUID
) -> None:
    do.leave(mentor_id)
    do.merge_units()

    do.void_departure(mentor_id)

    assert do.end_of(Mentorship) == LEFT


def test_mentorship_ends_with_the_departure(do: Register, mentor_id: UUID) -> None:
    do.merge_units()

    do.leave(mentor_id)

    assert do.end_of(Mentorship) == LEFT


@pytest.mark.parametrize("unit", [OTHER, SUCCESSOR])
def test_earlier_transfer_replaces_the_merge(do: Register, eva: UUID, unit: str) -> None:
    transfer(do.database, eva, unit, LATER)

    assert do.history() == [(CLOSED, unit, LATER)]
    assert do.end_of(HeldRole) == LATER


def test_member_who_joined_another_unit_was_never_merged(do: Register, eva: UUID) -> None:
    do.correct(eva, unit=OTHER)

    assert do.history() == []
    assert stored_member(do.database, eva).unit == OTHER


@pytest.mark.parametrize("cells", [{}, {"unit": CLOSED}, {"unit": SUCCESSOR}])
def test_file_reports_a_death_before_the_merge(
    do: Register, eva: UUID, cells: dict[str, str]
) -> None:
    row = {"left_on": str(LEFT), "reason": "death", **cells}

    assert do.apply_row(eva, **row) == "ended"
    assert do.apply_row(eva, **row) == "unchanged"
    assert do.history() == [(CLOSED, "left", LEFT)]


@pytest.mark.usefixtures("eva")
def test_lapse_is_counted_before_the_merge_and_follows_the_member(do: Register) -> None:
    with do.database.transaction() as session:
        publish_lapses(session)

    month = str(clock.today().replace(day=1))
    assert [data for name, data in published_events(do.database) if name == "lapses_counted"] == [
        {"unit": SUCCESSOR, "month": month, "unrenewed": 0, "lapsed": 0, "lapsed_moved": 1},
        {"unit": CLOSED, "month": str(LEFT), "unrenewed": 1, "lapsed": 1, "lapsed_moved": 0},
        {"unit": CLOSED, "month": month, "unrenewed": 0, "lapsed": 0, "lapsed_moved": -1},
    ]


def test_member_who_never_paid_stays_lapsed_after_a_merge(do: Register) -> None:
    do.join(unit=CLOSED)
    payer_id = do.join(unit=CLOSED, paid_until=clock.today())
    with do.database.transaction() as session:
        session.get_one(Member, payer_id).fee_recorded_on = LEFT

    do.merge_units()

    with do.database.read_only() as session:
        assert preview_lapses(session, load_tree(session), SUCCESSOR).never_paid == 1


def test_successor_gets_a_former_members_record_but_not_the_departure(do: Register) -> None:
    member_id = do.join(unit=CLOSED)
    do.leave(member_id)

    do.merge_units()

    assert stored_member(do.database, member_id).unit == SUCCESSOR
    assert do.history() == [(CLOSED, "left", LEFT)]


def test_departure_from_before_the_merge_can_be_voided_after_it(do: Register) -> None:
    member_id = do.join(unit=CLOSED)
    do.leave(member_id)
    do.merge_units()

    do.void_departure(member_id)

    assert do.history() == [(CLOSED, SUCCESSOR, clock.today())]


def test_merge_of_records_can_be_voided_after_a_merge_of_units(do: Register) -> None:
    duplicate_id = do.join(unit=CLOSED)
    do.merge(duplicate_id, do.join(unit=OTHER))
    do.merge_units()

    do.void_merge(duplicate_id)

    assert do.history() == [(CLOSED, SUCCESSOR, clock.today())]


def test_departure_of_a_duplicate_is_refused_as_merged(do: Register) -> None:
    duplicate_id = do.join()
    do.merge(duplicate_id, do.join())

    with pytest.raises(Conflict, match="has been merged"):
        do.leave(duplicate_id)


def test_voided_departure_moves_the_member_on_the_day_that_their_unit_closed(
    do: Register, monkeypatch: pytest.MonkeyPatch
) -> None:
    closed_on = clock.today()
    member_id = do.join(unit=CLOSED)
    do.leave(member_id)
    with do.database.transaction() as session:
        # Unlike a merge, a closing leaves the former member's record in the closed unit.
        unit = session.get_one(Unit, CLOSED)
        unit.open = False
        unit.valid_from = closed_on
        unit.version += 1
    rejoined_on = closed_on + timedelta(days=10)
    monkeypatch.setattr(clock, "today", lambda: rejoined_on)
    do.merge_return(do.join(unit=OTHER, joined_on=rejoined_on), member_id)

    do.void_departure(member_id)

    assert do.history() == [(CLOSED, OTHER, closed_on)]


def test_voided_return_of_an_imported_former_member_publishes_a_departure(do: Register) -> None:
    member_id = do.join(unit=OTHER, left_on=LEFT, reason="unpaid")
    duplicate_id = do.join(unit=OTHER, joined_on=LATER)
    do.merge_return(duplicate_id, member_id)

    do.void_merge(duplicate_id)

    events = published_events(do.database)
    assert [data["member_id"] for name, data in events if name == "member_left"] == [str(member_id)]
    assert stored_member(do.database, member_id).left_on == LEFT
