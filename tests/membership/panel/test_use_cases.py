"""Tests that panel answers are anonymous, single-use and limited to open waves."""

import random
import secrets
from collections import Counter
from dataclasses import replace
from datetime import timedelta
from itertools import pairwise
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select, text

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Base, Database
from infra.localisation import clock
from infra.validation.query_strings import Paging
from services.membership.member_details.vault import Vault
from services.membership.panel.answers import is_usable
from services.membership.panel.models import QUESTIONS, SampledMember, Tally, UsedToken, Wave
from services.membership.panel.publication import answers_to_publish
from services.membership.panel.schemas import WaveResponse
from services.membership.panel.tokens import hash_token, new_token
from services.membership.panel.use_cases import (
    close_finished_wave,
    erase_panel,
    export_panel,
    list_waves,
    waves_with_counts,
)
from tests.membership.factories.members import Row, published_events
from tests.membership.factories.panel import (
    SIGNER,
    TODAY,
    answer_fields,
    closing_on,
    create_wave,
    draw_tokens,
    end_wave,
    invite,
    seed_members,
    submit_answer,
)

pytestmark = pytest.mark.slow

DAY = timedelta(days=1)


def wave_counts(database: Database, found: Wave) -> WaveResponse:
    """Return the wave with its invitation and answer counts."""
    with database.read_only() as session:
        (shown,) = waves_with_counts(session, [found])
    return shown


def table_rows(database: Database, model: type[Base]) -> list[Row]:
    """Return all rows of the table in physical storage order."""
    with database.read_only() as session:
        rows = session.execute(text(f"SELECT * FROM {model.__tablename__} ORDER BY rowid"))
        return [dict(row._mapping) for row in rows]


def close_over(database: Database) -> int:
    """Close all expired waves, as the job does, and return how many were closed."""
    closed = 0
    while True:
        with database.transaction() as session:
            if not close_finished_wave(session, clock.today()):
                return closed
        closed += 1


@pytest.mark.parametrize(
    "days", [closing_on(TODAY - DAY), {"opens_on": TODAY + DAY, "closes_on": TODAY}]
)
def test_closing_date_cannot_be_before_today_or_opening_date(database: Database, days: Row) -> None:
    with pytest.raises(Invalid) as refused:
        create_wave(database, **days)

    assert set(refused.value.errors) == {"closes_on"}


def test_answer_is_counted_but_publishes_no_event(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 12, "1280")
    panel_wave = create_wave(database)
    token, *_ = draw_tokens(database, panel_wave.id, 12)

    submit_answer(database, token)

    counts = wave_counts(database, panel_wave)
    assert counts.invited == 12
    assert counts.answered == 1
    assert published_events(database) == []


def test_wave_that_is_closed_after_new_year_counts_once_for_its_own_year(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    seed_members(database, vault, 12, "1280")
    last_day = TODAY.replace(month=12, day=31)
    for token in draw_tokens(database, create_wave(database, closes_on=last_day).id, 10):
        submit_answer(database, token)
    monkeypatch.setattr(clock, "now", lambda: clock.start_of(last_day + 10 * DAY))

    assert close_over(database) == 1
    assert close_over(database) == 0
    assert [data["closed_on"] for _, data in published_events(database)] == [str(last_day)] * 10


def test_link_is_usable_until_it_is_used_or_its_wave_closes(
    database: Database, vault: Vault
) -> None:
    seed_members(database, vault, 2, "1280")
    wave = create_wave(database)
    tokens = draw_tokens(database, wave.id, 2)

    def usable() -> list[bool]:
        with database.read_only() as session:
            return [is_usable(session, SIGNER, token) for token in tokens]

    assert usable() == [True, True]
    submit_answer(database, tokens[0])
    assert usable() == [False, True]
    with database.transaction() as session:
        session.get_one(Wave, wave.id).closed_on = TODAY
    assert usable() == [False, False]


def test_token_error_is_identical_for_reused_early_and_late_tokens(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    seed_members(database, vault, 12, "1280")
    panel_wave = create_wave(database, **closing_on(TODAY))
    early = create_wave(database, opens_on=TODAY + DAY)
    ended = create_wave(database)
    used, unused, *_ = draw_tokens(database, panel_wave.id, 12)
    not_yet = draw_tokens(database, early.id, 1)[0]
    closed = draw_tokens(database, ended.id, 1)[0]
    submit_answer(database, used)
    end_wave(database, ended.id)
    before = [table_rows(database, model) for model in (UsedToken, Tally)]
    messages = set()

    for token in (used, not_yet, closed):
        with pytest.raises(Conflict) as refused:
            submit_answer(database, token)
        messages.add(refused.value.detail)
    monkeypatch.setattr(clock, "today", lambda: TODAY + DAY)
    with pytest.raises(Conflict) as refused:
        submit_answer(database, unused)
    messages.add(refused.value.detail)
    malformed = ("", "x", used[:-1], f"{used}=", used.swapcase(), hash_token(unused).hex())
    forged = (
        new_token(vault, panel_wave.id, "skane"),
        used[:30] + unused[30:],
        not_yet[:21] + used[21:],
    )
    for foreign in malformed + forged:
        with pytest.raises(NotFound):
            submit_answer(database, foreign)

    assert len(messages) == 1
    assert [table_rows(database, model) for model in (UsedToken, Tally)] == before


def test_stored_tally_does_not_depend_on_answer_order(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 30, "1280")
    tallies = []
    answers: list[Row] = [{"voice_matters": 1 + number % 5} for number in range(20)]
    for seed in (1, 2):
        panel_wave = create_wave(database)
        given = draw_tokens(database, panel_wave.id, 30, seed)
        random.Random(seed).shuffle(given)
        random.Random(seed).shuffle(answers)
        for token, changes in zip(given, answers, strict=False):
            submit_answer(database, token, **changes)
        rows = [row for row in table_rows(database, Tally) if row["wave_id"] == panel_wave.id.hex]
        tallies.append([{**row, "wave_id": None} for row in rows])

    assert tallies[0] == tallies[1]


def test_panel_tables_have_no_column_linking_answers_to_members() -> None:
    columns = {
        model: set(model.__table__.columns.keys()) for model in (Tally, UsedToken, SampledMember)
    }

    assert columns == {
        Tally: {"wave_id", "unit", "invited", "answered", "answers"},
        UsedToken: {"wave_id", "digest"},
        SampledMember: {"wave_id", "member_id", "draw_id", "unit"},
    }


def test_answers_are_published_then_deleted_when_wave_closes(
    database: Database, vault: Vault
) -> None:
    seed_members(database, vault, 20, "1280")
    panel_wave = create_wave(database)
    given = draw_tokens(database, panel_wave.id, 20)
    for token in given[:10]:
        submit_answer(database, token)
    for token in given[10:16]:
        submit_answer(database, token, participated=False, rewarding=None, voice_matters=1)

    closed = end_wave(database, panel_wave.id)

    events = published_events(database)
    assert closed.closed_on == TODAY
    assert {name for name, _ in events} == {"panel_answered"}
    whole = {"wave_id": str(panel_wave.id), "closed_on": str(TODAY), "unit": "skane"}
    without = answer_fields(participated=False, voice_matters=1)
    del without["rewarding"]
    assert Counter(str(sorted(data.items())) for _, data in events) == {
        str(sorted((whole | answer_fields()).items())): 10,
        str(sorted((whole | without).items())): 6,
    }
    counts = wave_counts(database, panel_wave)
    assert counts.invited == 20
    assert counts.answered == 16
    assert [row["answers"] for row in table_rows(database, Tally)] == ["[]"]
    assert table_rows(database, UsedToken) == []


def test_answers_are_published_in_random_order(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    seed_members(database, vault, 25, "1280")
    orders = []
    for seed in (1, 1, 2):
        monkeypatch.setattr(secrets, "SystemRandom", lambda seed=seed: random.Random(seed))
        panel_wave = create_wave(database)
        for number, token in enumerate(draw_tokens(database, panel_wave.id, 25)):
            submit_answer(database, token, voice_matters=1 + number // 5)
        before = len(published_events(database))
        end_wave(database, panel_wave.id)
        orders.append([data["voice_matters"] for _, data in published_events(database)[before:]])

    assert orders[0] == orders[1] != orders[2]
    assert all(sorted(order) != order for order in orders)
    # A fair shuffle produces a run of five equal grades about twice in a thousand tries.
    assert all(longest_run(order) < 5 for order in orders)


def longest_run(order: list[int]) -> int:
    """Return the length of the longest run of equal values."""
    longest = 1
    run = 1
    for one, other in pairwise(order):
        run = run + 1 if one == other else 1
        longest = max(longest, run)
    return longest


def test_closing_wave_is_idempotent(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 12, "1280")
    panel_wave = create_wave(database)
    for token in draw_tokens(database, panel_wave.id, 12):
        submit_answer(database, token)

    first = end_wave(database, panel_wave.id)
    again = end_wave(database, panel_wave.id)

    assert first.closed_on == again.closed_on == TODAY
    assert len(published_events(database)) == 12
    with pytest.raises(NotFound):
        end_wave(database, uuid4())


def test_wave_closes_automatically_after_its_last_day(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    seed_members(database, vault, 12, "1280")
    over = [create_wave(database, **closing_on(TODAY)) for _ in range(2)]
    still = create_wave(database, closes_on=TODAY + DAY)
    for panel_wave in (*over, still):
        for token in draw_tokens(database, panel_wave.id, 12)[:10]:
            submit_answer(database, token)

    assert close_over(database) == 0
    monkeypatch.setattr(clock, "today", lambda: TODAY + DAY)
    assert close_over(database) == 2
    assert close_over(database) == 0

    assert Counter(data["wave_id"] for _, data in published_events(database)) == {
        str(panel_wave.id): 10 for panel_wave in over
    }


def test_waves_are_listed_newest_first_with_counts(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 12, "1280")
    later = create_wave(database, opens_on=TODAY + DAY)
    sooner = create_wave(database)
    for token in draw_tokens(database, sooner.id, 7)[:3]:
        submit_answer(database, token)

    query = Paging(limit=1, cursor=None)
    with database.read_only() as session:
        first = list_waves(session, query)
        rest = list_waves(session, replace(query, cursor=first.next))
        shown = waves_with_counts(session, [*first.items, *rest.items])

    assert [row.id for row in shown] == [later.id, sooner.id]
    assert [(row.invited, row.answered) for row in shown] == [(0, 0), (7, 3)]


def test_survey_invitation_can_be_exported_and_erased(database: Database, vault: Vault) -> None:
    (member_id,) = seed_members(database, vault, 1, "1280")
    panel_wave = create_wave(database)
    invite(database, panel_wave.id, 1)

    with database.transaction() as session:
        held = export_panel(session, vault, member_id)
        erase_panel(session, member_id)
        erase_panel(session, member_id)
        after = export_panel(session, vault, member_id)

    assert held == [{"panel_wave": "Våren", "opens_on": TODAY.isoformat()}]
    assert after == []
    assert table_rows(database, SampledMember) == []
    counts = wave_counts(database, panel_wave)
    assert counts.invited == 1
    assert counts.answered == 0


def test_answer_is_unchanged_after_encoding_and_decoding(database: Database, vault: Vault) -> None:
    seed_members(database, vault, 10, "1280")
    panel_wave = create_wave(database)
    extremes: list[dict[str, Any]] = [
        answer_fields(rewarding=None),
        answer_fields(participated=False, rewarding=None),
        dict.fromkeys(QUESTIONS, 5) | {"participated": True},
        dict.fromkeys(QUESTIONS, 1) | {"participated": True},
    ]
    for token, given in zip(draw_tokens(database, panel_wave.id, 10), extremes, strict=False):
        submit_answer(database, token, **given)

    with database.read_only() as session:
        (tally,) = session.scalars(select(Tally))
    assert tally.answers == ["005321", "105321", "111111", "155555"]
    events = [
        vars(event)
        for event in answers_to_publish(panel_wave.id, TODAY, {"skane": tally.answers * 10})
    ]
    decoded = [{k: event[k] for k in QUESTIONS} for event in events]
    assert sorted(map(str, decoded)) == sorted(
        str({name: given[name] for name in QUESTIONS}) for given in extremes * 10
    )
