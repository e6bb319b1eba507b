"""Tests for starting, ending, listing and merging mentorships."""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database, Updated
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from services.membership.privacy.history import task_history
from services.membership.welcome.mentorship_lists import MentorshipsQuery, list_mentorships
from services.membership.welcome.mentorship_upkeep import (
    erase_mentorships,
    export_mentorships,
    lock_open_mentorships,
    reassign_mentorships,
)
from services.membership.welcome.mentorships import Mentorship, MentorshipRequest, end_mentorship
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import (
    STARTED,
    create_mentorship,
    create_role,
    mentorship_request,
    role_request,
    seed_mentor,
)
from tests.membership.factories.members import (
    JOINED,
    clear_outbox,
    leave,
    published_events,
    seed_member,
)

pytestmark = pytest.mark.slow

TOMORROW = clock.today() + timedelta(days=1)
LATER = date(2024, 9, 1)


def end(database: Database, mentorship: Mentorship, on: date) -> Updated[Mentorship]:
    """End a mentorship."""
    with database.transaction() as session:
        return end_mentorship(session, locked(session, Mentorship, mentorship.id), on)


def errors(database: Database, request: MentorshipRequest) -> dict[str, list[str]]:
    """Assert that the request is rejected without events, and return its errors."""
    with pytest.raises(Invalid) as refused:
        create_mentorship(database, request)
    assert published_events(database) == []
    return refused.value.errors


def invalid_fields(database: Database, request: MentorshipRequest) -> set[str]:
    """Assert that the request is rejected, and return the names of the invalid fields."""
    return set(errors(database, request))


@pytest.mark.parametrize(("ended_on", "kinds"), [(LATER, ["got_mentor"]), (STARTED, [])])
def test_history_leaves_out_undone_mentorship(
    database: Database, vault: Vault, ended_on: date, kinds: list[str]
) -> None:
    request = mentorship_request(seed_mentor(database, vault), seed_member(database, vault))
    end(database, create_mentorship(database, request).value, ended_on)

    with database.read_only() as session:
        assert [entry.kind for entry in task_history(session, [request.mentee_id])] == kinds


def test_mentorship_events_do_not_name_the_mentee(database: Database, vault: Vault) -> None:
    request = mentorship_request(seed_mentor(database, vault), seed_member(database, vault))

    created = create_mentorship(database, request)
    updated = end(database, created.value, LATER)

    assert created.is_new is True
    assert updated.has_changed is True
    assert updated.value.ended_on == LATER
    payload = {"mentorship_id": str(request.id), "unit": "1280"}
    assert published_events(database) == [
        ("mentorship_started", {**payload, "started_on": "2024-06-01"}),
        ("mail_requested", {"kind": "new_mentee", "to_ids": [str(request.mentor_id)]}),
        ("mentorship_ended", {**payload, "ended_on": "2024-09-01"}),
    ]


def test_repeated_request_is_idempotent(database: Database, vault: Vault) -> None:
    request = mentorship_request(seed_mentor(database, vault), seed_member(database, vault))
    mentorship = create_mentorship(database, request).value
    end(database, mentorship, LATER)

    assert create_mentorship(database, request).is_new is False
    assert end(database, mentorship, LATER).has_changed is False
    with pytest.raises(Conflict):
        create_mentorship(database, replace(request, started_on=LATER))
    with pytest.raises(Conflict):
        end(database, mentorship, TOMORROW - timedelta(days=1))
    assert len(published_events(database)) == 3


def test_member_cannot_be_own_mentor(database: Database, vault: Vault) -> None:
    alone = seed_mentor(database, vault)

    assert invalid_fields(database, mentorship_request(alone, alone)) == {"mentor_id"}


def test_former_member_cannot_be_mentor_or_mentee(database: Database, vault: Vault) -> None:
    one = seed_mentor(database, vault)
    other = seed_mentor(database, vault)
    leave(database, other, LATER)
    clear_outbox(database)

    assert invalid_fields(database, mentorship_request(one, other)) == {"mentee_id"}
    assert invalid_fields(database, mentorship_request(other, one)) == {"mentor_id"}
    assert invalid_fields(database, mentorship_request(one, uuid4())) == {"mentee_id"}


def test_mentor_needs_mentor_role_in_same_or_higher_unit(database: Database, vault: Vault) -> None:
    mentee = seed_member(database, vault)
    plain = seed_member(database, vault)
    create_role(database, role_request(plain, role="activity_leader"))
    late = seed_mentor(database, vault, started_on=LATER)
    above = seed_mentor(database, vault, unit="skane")
    elsewhere = seed_member(database, vault, unit="1281")
    create_role(database, role_request(elsewhere, role="mentor", unit="1281"))
    clear_outbox(database)

    for candidate in (plain, late, elsewhere):
        assert invalid_fields(database, mentorship_request(candidate, mentee)) == {"mentor_id"}
    assert create_mentorship(database, mentorship_request(above, mentee)).is_new


def test_error_does_not_reveal_members_of_other_units(database: Database, vault: Vault) -> None:
    mentee = seed_member(database, vault)
    late = seed_member(database, vault, unit="0114", joined_on=LATER)
    present, former = (seed_member(database, vault, unit="0114") for _ in range(2))
    leave(database, former, LATER)
    clear_outbox(database)

    unknown = errors(database, mentorship_request(uuid4(), mentee))
    for elsewhere in (present, former, late):
        assert errors(database, mentorship_request(elsewhere, mentee)) == unknown


def test_mentee_must_belong_to_unit(database: Database, vault: Vault) -> None:
    request = mentorship_request(
        seed_mentor(database, vault), seed_member(database, vault, unit="1281")
    )

    assert invalid_fields(database, request) == {"mentee_id"}
    assert invalid_fields(database, replace(request, unit="nowhere")) == {"unit"}


@pytest.mark.parametrize("day", [JOINED - timedelta(days=1), TOMORROW])
def test_start_date_must_be_between_join_date_and_today(
    database: Database, vault: Vault, day: date
) -> None:
    request = mentorship_request(
        seed_mentor(database, vault), seed_member(database, vault), started_on=day
    )

    assert invalid_fields(database, request) == {"started_on"}


@pytest.mark.parametrize("on", [STARTED - timedelta(days=1), TOMORROW])
def test_end_date_must_be_between_start_date_and_today(
    database: Database, vault: Vault, on: date
) -> None:
    mentorship = create_mentorship(
        database, mentorship_request(seed_mentor(database, vault), seed_member(database, vault))
    ).value

    with pytest.raises(Invalid) as refused:
        end(database, mentorship, on)

    assert set(refused.value.errors) == {"ended_on"}


def test_unknown_role_cannot_be_ended(database: Database) -> None:
    with pytest.raises(NotFound), database.transaction() as session:
        end_mentorship(session, locked(session, Mentorship, uuid4()), LATER)


def test_mentee_has_one_mentor_at_a_time(database: Database, vault: Vault) -> None:
    one = seed_mentor(database, vault)
    other = seed_mentor(database, vault)
    mentee = seed_member(database, vault)
    mentorship = create_mentorship(database, mentorship_request(one, mentee)).value

    with pytest.raises(Conflict):
        create_mentorship(database, mentorship_request(other, mentee))
    assert create_mentorship(database, mentorship_request(one, seed_member(database, vault))).is_new
    end(database, mentorship, LATER)
    with pytest.raises(Conflict):
        create_mentorship(
            database, mentorship_request(other, mentee, started_on=LATER - timedelta(days=1))
        )
    assert create_mentorship(database, mentorship_request(other, mentee, started_on=LATER)).is_new


def listed_ids(database: Database, **query: Any) -> list[UUID]:
    """Return the ids of the rows that the list query returns."""
    defaults = {"unit": "SE", "member_id": None, "open": None, "limit": 100, "cursor": None}
    with database.read_only() as session:
        page = list_mentorships(
            session, load_tree(session), MentorshipsQuery(**{**defaults, **query})
        )
        return [mentorship.id for mentorship in page.items]


def test_mentorships_can_be_filtered_by_unit_member_and_state(
    database: Database, vault: Vault
) -> None:
    one = seed_mentor(database, vault)
    mentee = seed_member(database, vault)
    first = create_mentorship(database, mentorship_request(one, seed_member(database, vault))).value
    second = create_mentorship(database, mentorship_request(one, mentee, started_on=LATER)).value
    end(database, first, LATER)

    assert listed_ids(database) == [second.id, first.id]
    assert listed_ids(database, unit="1281") == []
    assert listed_ids(database, member_id=one) == [second.id, first.id]
    assert listed_ids(database, member_id=mentee, open=True) == [second.id]
    assert listed_ids(database, open=False) == [first.id]


def test_mentorship_export_omits_member_ids(database: Database, vault: Vault) -> None:
    one = seed_mentor(database, vault)
    other = seed_member(database, vault)
    create_mentorship(database, mentorship_request(one, other))

    with database.transaction() as session:
        (payload,) = export_mentorships(session, vault, one)
        (seen,) = export_mentorships(session, vault, other)
        erase_mentorships(session, one)
        assert export_mentorships(session, vault, other) == []
    assert payload["as"] == "mentor"
    assert seen["as"] == "mentee"
    assert not {str(one), str(other)} & {str(value) for value in payload.values()}


def open_with(database: Database, member_id: UUID) -> list[tuple[UUID, UUID]]:
    """Return (mentor id, mentee id) for each of the member's open mentorships."""
    with database.transaction() as session:
        mentorships = lock_open_mentorships(session, member_id)
        return [(mentorship.mentor_id, mentorship.mentee_id) for mentorship in mentorships]


def test_merge_moves_mentorships_to_surviving_member(database: Database, vault: Vault) -> None:
    one = seed_mentor(database, vault)
    gone = seed_member(database, vault)
    target = seed_member(database, vault)
    create_mentorship(database, mentorship_request(one, gone))

    with database.transaction() as session:
        reassign_mentorships(session, gone, target)

    assert open_with(database, target) == [(one, target)]


def test_merge_does_not_give_mentee_second_mentor(database: Database, vault: Vault) -> None:
    one = seed_mentor(database, vault)
    other = seed_mentor(database, vault)
    gone = seed_mentor(database, vault)
    target = seed_member(database, vault)
    create_mentorship(database, mentorship_request(one, gone))
    create_mentorship(database, mentorship_request(other, target))
    mentored = seed_member(database, vault)
    create_mentorship(database, mentorship_request(gone, mentored))
    clear_outbox(database)

    with database.transaction() as session:
        reassign_mentorships(session, gone, target)

    assert set(open_with(database, target)) == {(other, target), (target, mentored)}
    assert [name for name, _ in published_events(database)] == ["mentorship_ended"]


def test_merging_mentor_into_mentee_keeps_the_mentors_own_mentor(
    database: Database, vault: Vault
) -> None:
    mentor = seed_mentor(database, vault)
    gone = seed_mentor(database, vault)
    target = seed_member(database, vault)
    create_mentorship(database, mentorship_request(mentor, gone))
    create_mentorship(database, mentorship_request(gone, target))

    with database.transaction() as session:
        reassign_mentorships(session, gone, target)

    assert open_with(database, target) == [(mentor, target)]


def test_merging_mentor_and_mentee_ends_their_mentorship(database: Database, vault: Vault) -> None:
    gone = seed_mentor(database, vault)
    target = seed_member(database, vault)
    create_mentorship(database, mentorship_request(gone, target))

    with database.transaction() as session:
        reassign_mentorships(session, gone, target)

    assert open_with(database, target) == []
