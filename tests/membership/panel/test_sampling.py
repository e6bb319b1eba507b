"""Tests that sampling is random and proportional by district."""

import sqlite3
from contextlib import closing
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security import context
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.panel.models import Tally, Wave
from services.membership.panel.sampling import draw_members, invite_sample
from services.membership.panel.schemas import InvitationsRequest
from services.membership.register.departures import DepartureRequest, end_membership
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.mail import bounce
from tests.membership.factories.members import published_events, seed_member
from tests.membership.factories.panel import (
    TODAY,
    closing_on,
    create_wave,
    draw_tokens,
    end_wave,
    invite,
    links_of,
    seed_members,
)
from tests.support.switches import count_switches

pytestmark = pytest.mark.slow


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
    assert all(len(token) == 64 for _, token in invitations)
    assert invite(database, panel_wave.id, 50) is None
    with database.read_only() as session:
        tallies = session.execute(select(Tally.unit, Tally.invited).order_by(Tally.unit)).all()
    assert [tuple(row) for row in tallies] == [("skane", 30), ("stockholms-arbetarekommun", 20)]


def test_caller_cannot_choose_the_sample_by_its_seed(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 40, "1280")
    first, second = (invite(database, create_wave(database).id, 10, seed=3) for _ in range(2))

    assert first is not None
    assert second is not None
    assert [member_id for member_id, _ in first] != [member_id for member_id, _ in second]
    assert {token for _, token in first}.isdisjoint({token for _, token in second})


def test_sampling_skips_former_and_already_invited_members(
    database: Database, vault: Vault
) -> None:
    member_ids = seed_members(database, vault, 20, "1280")
    (gone,) = seed_members(database, vault, 1, "1280")
    with database.transaction() as session:
        end_membership(
            session, locked(session, Member, gone), DepartureRequest(left_on=TODAY, reason="unpaid")
        )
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


def test_draw_publishes_one_event_without_members(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 3, "1280")
    wave_id = create_wave(database).id
    request = InvitationsRequest(seed=1, size=2)

    for _ in range(2):
        with database.transaction() as session:
            draw = invite_sample(
                session, load_tree(session), locked(session, Wave, wave_id), request
            ).value

    data = {"wave_id": str(wave_id), "draw_id": str(draw.id)}
    assert published_events(database) == [("panel_sample_drawn", data)]


def test_sampling_skips_members_whom_mail_cannot_reach(database: Database, vault: Vault) -> None:
    reachable, bounced = seed_members(database, vault, 2, "1280")
    seed_member(database, vault, email=None)
    bounce(database, vault, bounced)

    assert list(dict(invite(database, create_wave(database).id, 4) or ())) == [reachable]


def test_only_drawn_members_get_links_until_wave_closes(database: Database, vault: Vault) -> None:
    member_ids = seed_members(database, vault, 5, "1280")
    wave_id = create_wave(database).id
    drawn = dict(invite(database, wave_id, 2) or ())

    assert dict(links_of(database, wave_id, member_ids)).keys() == drawn.keys()
    end_wave(database, wave_id)
    assert links_of(database, wave_id, member_ids) == []


def test_making_tokens_changes_nothing_in_the_database(database: Database, vault: Vault) -> None:
    def dump() -> list[str]:
        with closing(sqlite3.connect(str(database.engine.url.database))) as connection:
            return list(connection.iterdump())

    member_ids = seed_members(database, vault, 5, "1280")
    wave_id = create_wave(database).id
    invite(database, wave_id, 5)
    before = dump()

    assert len(links_of(database, wave_id, member_ids)) == 5
    assert dump() == before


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
    with context.use_context(context.current().of("an office", "skane")):
        seed_members(database, vault, 8, "1281")
    draw_tokens(database, create_wave(database).id, 20)
    with database.read_only() as session:
        invited = session.execute(select(Tally.unit, Tally.invited)).all()
    assert dict(invited) == {"skane": 20}


def test_sampling_yields_between_chunks(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.panel.sampling.MEMBERS_PER_PART", 10)
    seed_members(database, vault, 30, "1280")
    with count_switches() as switches:
        invite(database, create_wave(database).id, 30)

    # Sampling has two steps. Each step handles three chunks and yields to other threads twice.
    assert switches.call_count == 2 * 2


def test_unconfirmed_member_is_not_drawn(database: Database, vault: Vault) -> None:
    stranger, *confirmed = seed_members(database, vault, 11, "1280")
    with database.transaction() as session:
        session.get_one(Member, stranger).confirmed_at = None

    invitations = invite(database, create_wave(database).id, 11)

    assert {member_id for member_id, _ in invitations or ()} == set(confirmed)


def test_member_whose_duplicate_was_invited_is_drawn_only_after_the_undo(
    any_database: Database, vault: Vault
) -> None:
    do = Changes(any_database, vault)
    duplicate = do.join()
    wave = create_wave(any_database)
    invite(any_database, wave.id, 1)
    middle, kept, other = seed_members(any_database, vault, 3, "1280")
    do.merge(duplicate, middle)
    do.merge(middle, kept)

    assert list(dict(invite(any_database, wave.id, 5, seed=2) or [])) == [other]
    do.void_merge(middle)
    assert list(dict(invite(any_database, wave.id, 5, seed=3) or [])) == [kept]
