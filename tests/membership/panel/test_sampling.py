"""Members are drawn at random, the same by the same seed, of each district its part."""

from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, text

from infra import clock, context
from infra.database import Database
from infra.errors import Conflict, Invalid, NotFound
from services.membership.members.schemas import LeaveRequest
from services.membership.members.use_cases import end_membership
from services.membership.panel.models import Drawn, Invitation, Tally
from services.membership.panel.sampling import draw_members
from services.membership.panel.use_cases import hash_token
from services.membership.personal_data.vault import Vault
from tests.membership.panel.sample_waves import (
    TODAY,
    close,
    closing_on,
    invite,
    people,
    tokens,
    wave,
)
from tests.switches import count_switches


def test_a_seed_draws_the_same_of_the_same_members_in_whatever_order() -> None:
    of = {"norr": [uuid4() for _ in range(60)], "syd": [uuid4() for _ in range(40)]}
    turned = {code: ids[::-1] for code, ids in of.items()}

    first = draw_members(7, 20, of)

    assert draw_members(7, 20, turned) == first
    assert {code: len(ids) for code, ids in first.items()} == {"norr": 12, "syd": 8}
    assert all(set(first[code]) <= set(of[code]) for code in of)
    assert draw_members(8, 20, of) != first


def test_each_member_is_drawn_about_as_often_as_any_other() -> None:
    ids = [UUID(int=number) for number in range(50)]
    times = dict.fromkeys(ids, 0)
    for seed in range(400):
        for member_id in draw_members(seed, 10, {"norr": ids})["norr"]:
            times[member_id] += 1

    # 80 are expected; 8 is the deviation of one, 40 are five.
    assert all(40 < count < 120 for count in times.values())


def test_a_draw_is_stratified_and_told_once(database: Database, vault: Vault) -> None:
    people(database, vault, 60, "1280")
    people(database, vault, 40, "0180")
    found = wave(database)

    told = invite(database, found.id, 50)

    assert told is not None
    assert len({member_id for member_id, _ in told}) == len({token for _, token in told}) == 50
    assert all(len(token) == 43 for _, token in told)
    assert invite(database, found.id, 50) is None
    with database.read_only() as session:
        tallies = session.execute(select(Tally.unit, Tally.invited).order_by(Tally.unit)).all()
    assert [tuple(row) for row in tallies] == [("skane", 30), ("stockholms-arbetarekommun", 20)]


def test_the_same_seed_draws_the_same_members_for_another_wave(
    database: Database, vault: Vault
) -> None:
    people(database, vault, 40, "1280")
    first, second = (invite(database, wave(database).id, 10, seed=3) for _ in range(2))

    assert first is not None
    assert second is not None
    assert [member_id for member_id, _ in first] == [member_id for member_id, _ in second]
    assert {token for _, token in first}.isdisjoint({token for _, token in second})


def test_nobody_is_drawn_twice_for_a_wave_and_nobody_who_left(
    database: Database, vault: Vault
) -> None:
    there = people(database, vault, 20, "1280")
    (gone,) = people(database, vault, 1, "1280")
    with database.transaction() as session:
        end_membership(session, gone, LeaveRequest(left_on=TODAY, reason="unpaid"))
    found = wave(database)

    drawn_ids = []
    for seed, size in ((1, 12), (2, 12), (3, 5)):
        told = invite(database, found.id, size, seed)
        assert told is not None
        drawn_ids += [member_id for member_id, _ in told]

    assert sorted(drawn_ids) == sorted(there)


def test_a_seed_for_another_size_and_a_size_beyond_the_sample_are_refused(
    database: Database, vault: Vault
) -> None:
    people(database, vault, 30, "1280")
    found = wave(database, sample=20)
    tokens(database, found.id, 15)

    with pytest.raises(Conflict):
        invite(database, found.id, 14)
    with pytest.raises(Invalid) as refused:
        invite(database, found.id, 6, seed=2)

    assert set(refused.value.errors) == {"size"}
    assert len(tokens(database, found.id, 5, seed=2)) == 5


def test_nobody_is_drawn_for_a_wave_that_is_over_or_not_there(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    people(database, vault, 5, "1280")
    closed = close(database, wave(database).id)
    past = wave(database, **closing_on(TODAY))

    with pytest.raises(Conflict):
        invite(database, closed.id, 2)
    with pytest.raises(NotFound):
        invite(database, uuid4(), 2)
    monkeypatch.setattr(clock, "today", lambda: TODAY + timedelta(days=1))
    with pytest.raises(Conflict):
        invite(database, past.id, 2)


def test_a_token_is_kept_as_a_hash_without_its_member(database: Database, vault: Vault) -> None:
    there = people(database, vault, 30, "1280")
    found = wave(database)
    told = invite(database, found.id, 20)

    assert told is not None
    with database.read_only() as session:
        kept = session.execute(text("SELECT * FROM panel_invitation")).all()
    secret = {part for member_id, token in told for part in (token, member_id.hex)}
    assert {row.token for row in kept} == {hash_token(token) for _, token in told}
    assert not secret & {str(value) for row in kept for value in row}
    assert not {i.hex for i in there} & {row.token.hex() for row in kept}
    assert Invitation.__table__.columns.keys() == ["token", "wave_id", "unit", "used"]


def test_the_places_of_tokens_and_members_are_each_by_their_own_key(
    database: Database, vault: Vault
) -> None:
    people(database, vault, 40, "1280")
    found = wave(database)
    invite(database, found.id, 30)

    with database.read_only() as session:
        stored = session.execute(text("SELECT token FROM panel_invitation ORDER BY rowid"))
        hashes = [row.token for row in stored]
        ids = session.execute(text("SELECT member_id FROM panel_drawn ORDER BY rowid"))
        drawn_ids = [row.member_id for row in ids]

    assert hashes == sorted(hashes)
    assert drawn_ids == sorted(drawn_ids)


def test_a_district_of_whom_few_are_asked_is_not_kept_with_their_answers(
    database: Database, vault: Vault
) -> None:
    people(database, vault, 9, "0980")
    people(database, vault, 10, "1280")
    found = wave(database)

    invite(database, found.id, 19)

    with database.read_only() as session:
        kept = session.execute(select(Tally.unit, Tally.invited).order_by(Tally.unit)).all()
    assert [tuple(row) for row in kept] == [("SE", 9), ("skane", 10)]


def test_members_whom_a_district_may_have_invented_do_not_answer_for_it(
    database: Database, vault: Vault
) -> None:
    people(database, vault, 12, "1280")
    with context.working_on(context.current().of("an office", "skane")):
        people(database, vault, 8, "1281")
    tokens(database, wave(database).id, 20)
    with database.read_only() as session:
        invited = session.execute(select(Tally.unit, Tally.invited)).all()
    assert dict(invited) == {"skane": 12, "local": 8}


def test_a_draw_in_parts_stores_rows_in_the_order_of_their_keys(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.panel.sampling.MEMBERS_PER_PART", 10)
    people(database, vault, 30, "1280")
    with count_switches() as switches:
        invite(database, wave(database).id, 30)

    # Three parts each of members, drawn members and invitations.
    assert switches.call_count == 3 * 2
    with database.read_only() as session:
        members = session.scalars(select(Drawn.member_id).order_by(text("rowid"))).all()
        hashes = session.scalars(select(Invitation.token).order_by(text("rowid"))).all()
    assert len(members) == len(hashes) == 30
    assert (members, hashes) == (sorted(members), sorted(hashes))
