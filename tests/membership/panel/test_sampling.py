"""Tests that sampling is random, reproducible by seed and proportional by district."""

from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, text

from infra import clock, context
from infra.database import Database
from infra.errors import Conflict, Invalid, NotFound
from services.membership.lifecycle.use_cases import end_membership
from services.membership.members.schemas import LeaveRequest
from services.membership.panel.models import Drawn, Invitation, Tally
from services.membership.panel.sampling import draw_members
from services.membership.panel.use_cases import hash_token
from services.membership.personal_data.vault import Vault
from tests.membership.factories.panel import (
    TODAY,
    closing_on,
    create_wave,
    draw_tokens,
    end_wave,
    invite,
    seed_members,
)
from tests.switches import count_switches


def test_same_seed_gives_same_sample_regardless_of_input_order() -> None:
    of = {"norr": [uuid4() for _ in range(60)], "syd": [uuid4() for _ in range(40)]}
    turned = {code: ids[::-1] for code, ids in of.items()}

    first = draw_members(7, 20, of)

    assert draw_members(7, 20, turned) == first
    assert {code: len(ids) for code, ids in first.items()} == {"norr": 12, "syd": 8}
    assert all(set(first[code]) <= set(of[code]) for code in of)
    assert draw_members(8, 20, of) != first


def test_members_are_sampled_with_roughly_equal_frequency() -> None:
    ids = [UUID(int=number) for number in range(50)]
    times = dict.fromkeys(ids, 0)
    for seed in range(400):
        for member_id in draw_members(seed, 10, {"norr": ids})["norr"]:
            times[member_id] += 1

    # Each member is sampled about 80 times (standard deviation 8). The bounds allow five standard
    # deviations.
    assert all(40 < count < 120 for count in times.values())


def test_sample_is_proportional_to_district_size(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 60, "1280")
    seed_members(database, vault, 40, "0180")
    panel_wave = create_wave(database)

    invitations = invite(database, panel_wave.id, 50)

    assert invitations is not None
    assert (
        len({member_id for member_id, _ in invitations})
        == len({token for _, token in invitations})
        == 50
    )
    assert all(len(token) == 43 for _, token in invitations)
    assert invite(database, panel_wave.id, 50) is None
    with database.read_only() as session:
        tallies = session.execute(select(Tally.unit, Tally.invited).order_by(Tally.unit)).all()
    assert [tuple(row) for row in tallies] == [("skane", 30), ("stockholms-arbetarekommun", 20)]


def test_same_seed_gives_same_sample_in_every_wave(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 40, "1280")
    first, second = (invite(database, create_wave(database).id, 10, seed=3) for _ in range(2))

    assert first is not None
    assert second is not None
    assert [member_id for member_id, _ in first] == [member_id for member_id, _ in second]
    assert {token for _, token in first}.isdisjoint({token for _, token in second})


def test_sampling_skips_former_and_already_invited_members(
    database: Database, vault: Vault
) -> None:
    member_ids = seed_members(database, vault, 20, "1280")
    (gone,) = seed_members(database, vault, 1, "1280")
    with database.transaction() as session:
        end_membership(session, gone, LeaveRequest(left_on=TODAY, reason="unpaid"))
    panel_wave = create_wave(database)

    drawn_ids = []
    for seed, size in ((1, 12), (2, 12), (3, 5)):
        invitations = invite(database, panel_wave.id, size, seed)
        assert invitations is not None
        drawn_ids += [member_id for member_id, _ in invitations]

    assert sorted(drawn_ids) == sorted(member_ids)


def test_sampling_rejects_reused_seed_or_too_many_invitations(
    database: Database, vault: Vault
) -> None:
    seed_members(database, vault, 30, "1280")
    panel_wave = create_wave(database, sample=20)
    draw_tokens(database, panel_wave.id, 15)

    with pytest.raises(Conflict):
        invite(database, panel_wave.id, 14)
    with pytest.raises(Invalid) as refused:
        invite(database, panel_wave.id, 6, seed=2)

    assert set(refused.value.errors) == {"size"}
    assert len(draw_tokens(database, panel_wave.id, 5, seed=2)) == 5


def test_sampling_rejects_closed_expired_or_unknown_wave(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    seed_members(database, vault, 5, "1280")
    closed = end_wave(database, create_wave(database).id)
    past = create_wave(database, **closing_on(TODAY))

    with pytest.raises(Conflict):
        invite(database, closed.id, 2)
    with pytest.raises(NotFound):
        invite(database, uuid4(), 2)
    monkeypatch.setattr(clock, "today", lambda: TODAY + timedelta(days=1))
    with pytest.raises(Conflict):
        invite(database, past.id, 2)


def test_token_is_stored_hashed_and_without_member_id(database: Database, vault: Vault) -> None:
    member_ids = seed_members(database, vault, 30, "1280")
    panel_wave = create_wave(database)
    invitations = invite(database, panel_wave.id, 20)

    assert invitations is not None
    with database.read_only() as session:
        rows = session.execute(text("SELECT * FROM panel_invitation")).all()
    secret = {part for member_id, token in invitations for part in (token, member_id.hex)}
    assert {row.token for row in rows} == {hash_token(token) for _, token in invitations}
    assert not secret & {str(value) for row in rows for value in row}
    assert not {i.hex for i in member_ids} & {row.token.hex() for row in rows}
    assert Invitation.__table__.columns.keys() == ["token", "wave_id", "unit", "used"]


def test_row_order_does_not_link_tokens_to_members(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 40, "1280")
    panel_wave = create_wave(database)
    invite(database, panel_wave.id, 30)

    with database.read_only() as session:
        stored = session.execute(text("SELECT token FROM panel_invitation ORDER BY rowid"))
        hashes = [row.token for row in stored]
        ids = session.execute(text("SELECT member_id FROM panel_drawn ORDER BY rowid"))
        drawn_ids = [row.member_id for row in ids]

    assert hashes == sorted(hashes)
    assert drawn_ids == sorted(drawn_ids)


def test_district_with_few_invitations_is_counted_at_party_level(
    database: Database, vault: Vault
) -> None:
    seed_members(database, vault, 9, "0980")
    seed_members(database, vault, 10, "1280")
    panel_wave = create_wave(database)

    invite(database, panel_wave.id, 19)

    with database.read_only() as session:
        rows = session.execute(select(Tally.unit, Tally.invited).order_by(Tally.unit)).all()
    assert [tuple(row) for row in rows] == [("SE", 9), ("skane", 10)]


def test_members_registered_by_district_are_counted_in_that_district(
    database: Database, vault: Vault
) -> None:
    seed_members(database, vault, 12, "1280")
    with context.working_on(context.current().of("an office", "skane")):
        seed_members(database, vault, 8, "1281")
    draw_tokens(database, create_wave(database).id, 20)
    with database.read_only() as session:
        invited = session.execute(select(Tally.unit, Tally.invited)).all()
    assert dict(invited) == {"skane": 20}


def test_sampled_rows_are_stored_in_key_order_across_chunks(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.panel.sampling.MEMBERS_PER_PART", 10)
    seed_members(database, vault, 30, "1280")
    with count_switches() as switches:
        invite(database, create_wave(database).id, 30)

    # Sampling has three steps. Each step handles three chunks and yields to other threads twice.
    assert switches.call_count == 3 * 2
    with database.read_only() as session:
        members = session.scalars(select(Drawn.member_id).order_by(text("rowid"))).all()
        hashes = session.scalars(select(Invitation.token).order_by(text("rowid"))).all()
    assert len(members) == len(hashes) == 30
    assert (members, hashes) == (sorted(members), sorted(hashes))
