"""Tests that backdated unit moves give the same counters as moves in date order.

Units are changed through the membership service, whose events go to the metrics handlers.
"""

import random
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import orjson
import pytest
from sqlalchemy import delete, select

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.organisation.merges import merge_on_request
from services.membership.organisation.units import (
    UnitPatch,
    change_unit,
    get_unit,
    lock_tree,
)
from services.metrics.counting.queries import values_in_year
from tests.membership.factories.members import apply_units, edition_unit, small_edition
from tests.membership.factories.officers import officer
from tests.metrics.feeds import Metrics, rows
from tests.support.databases import new_database
from tests.support.process import DATA_KEY

pytestmark = pytest.mark.slow

CODES = ("SE", "norr", "syd", "mitt", "0001", "0002", "0003", "0001-by")
DISTRICTS = ("norr", "syd", "mitt")
BRANCHES = ("0001", "0002", "0003")
BEGAN = date(1900, 1, 1)
YEARS = (2023, 2024, 2025)


class Story:
    """Applies unit changes to membership, to metrics and to a simple reference model."""

    def __init__(self, folder: Path) -> None:
        self.membership = _database(folder, "membership")
        self.metrics = Metrics(_database(folder, "metrics"))
        self.parents = {unit.code: {BEGAN: unit.parent} for unit in small_edition()}
        self.parents["mitt"] = {BEGAN: "SE"}
        self.increments: list[tuple[str, str, date]] = []
        edition = [*small_edition(), edition_unit("mitt", "district", "SE")]
        with self.membership.transaction() as session:
            apply_units(session, edition)
        self._publish()

    def change(self, code: str, on: date, **request: Any) -> None:
        """Change a unit in membership and deliver the events to metrics."""
        full = UnitPatch(**{"on": on, "name": None, "parent": None, "open": None, **request})
        with self.membership.transaction() as session:
            change_unit(session, lock_tree(session), code, full)
        self._publish()

    def move(self, code: str, on: date, parent: str) -> None:
        """Move a unit and record the move in the reference model.

        The new parent applies until the unit's next move, if any.
        """
        self.change(code, on, parent=parent)
        if self.parent(code, on) != parent:
            known = self.parents[code]
            later = min((day for day in known if day > on), default=None)
            if later is not None and known[later] == parent:
                del known[later]
            known[on] = parent

    def merge(self, code: str, into: str) -> None:
        with self.membership.transaction() as session:
            merge_on_request(session, lock_tree(session), code, into)
        self._publish()

    def record_member_and_conversation(self, code: str, day: date) -> None:
        """Record one new member, their welcome call and one conversation in the unit."""
        measures = ("members", "welcome_call.due", "welcome_call.met", "conversations.door")
        self.increments += [(code, measure, day) for measure in measures]
        joined = {"unit": code, "joined_on": day.isoformat(), "source": "digital"}
        self.metrics.feeds["membership"].publish("member_joined", joined)
        self.metrics.feeds["membership"].publish("member_welcomed", joined)
        report = {"unit": code, "arena": "door", "held_on": day.isoformat(), "count": 1}
        self.metrics.feeds["campaign"].publish("conversation_logged", report)
        self.metrics.deliver()

    def parent(self, code: str, day: date) -> str | None:
        """Return the unit's parent on `day` according to the reference model."""
        known = self.parents[code]
        return known[max(since for since in known if since <= day)]

    def expected(self) -> dict[tuple[str, str, int], int]:
        """Return the counters that the reference model expects.

        Each count is also added to the unit's ancestors. A conversation uses the unit tree of the
        day it was held. A member uses the unit tree at the end of each year.
        """
        totals: dict[tuple[str, str, int], int] = {}
        for code, measure, day in self.increments:
            for year in YEARS:
                stock = measure == "members"
                if year == day.year or (stock and year > day.year):
                    at: str | None = code
                    while at is not None:
                        totals[at, measure, year] = totals.get((at, measure, year), 0) + 1
                        at = self.parent(at, date(year, 12, 31) if stock else day)
        return totals

    def counted(self) -> dict[tuple[str, str, int], int]:
        """Return the non-zero counters stored by metrics, by unit, measure and year."""
        with self.metrics.database.read_only() as session:
            return {
                (unit, measure, year): value
                for year in YEARS
                for unit, measures in values_in_year(session, CODES, year).items()
                for measure, value in measures.items()
                if value and not measure.startswith("recruited")
            }

    def close(self) -> None:
        """Close both databases."""
        self.membership.close()
        self.metrics.database.close()

    def _publish(self) -> None:
        with self.membership.transaction() as session:
            for row in session.scalars(select(OutboxRow).order_by(OutboxRow.id)):
                data = orjson.loads(row.body)["data"]
                self.metrics.feeds["membership"].publish(row.name, data)
            session.execute(delete(OutboxRow))
        self.metrics.deliver()


def _database(folder: Path, service: str) -> Database:
    return new_database(f"sqlite:///{folder}/{service}.db", service)


@pytest.fixture
def story(tmp_path: Path) -> Any:
    """A Story with the small test organisation and a third district."""
    story = Story(tmp_path)
    yield story
    story.close()


@pytest.mark.parametrize("seed", range(6))
def test_counters_are_correct_after_random_backdated_moves(
    story: Story, tmp_path: Path, seed: int
) -> None:
    rng = random.Random(seed)

    def day() -> date:
        return date(2023, 1, 1) + timedelta(days=rng.randrange(0, 1050, 7))

    for step in range(14):
        code = rng.choice(BRANCHES)
        story.record_member_and_conversation(rng.choice(("0001-by", code)), day())
        if rng.random() < 0.3:
            story.change(code, day(), name=f"Namn {step}")
        story.move(code, day(), rng.choice(DISTRICTS))
        assert story.counted() == story.expected()

    (tmp_path / "again").mkdir()
    shuffled = Metrics(_database(tmp_path / "again", "metrics"))
    entries = [entry for feed in story.metrics.feeds.values() for entry in feed.entries]
    rng.shuffle(entries)
    shuffled.handle(entries)
    assert rows(shuffled.database) == rows(story.metrics.database)
    shuffled.database.close()


def test_backdated_move_is_applied_despite_later_rename(story: Story) -> None:
    story.record_member_and_conversation("0003", date(2023, 5, 1))
    story.record_member_and_conversation("0003", date(2024, 5, 1))
    story.change("0003", date(2025, 3, 1), name="Nytt namn")

    story.change("0003", date(2024, 1, 1), parent="norr")

    counted = story.counted()
    assert counted["norr", "members", 2024] == 2
    assert counted["syd", "members", 2023] == 1
    assert ("syd", "members", 2024) not in counted
    assert counted["syd", "conversations.door", 2023] == 1
    assert counted["norr", "conversations.door", 2024] == 1


def test_unit_closure_cannot_be_dated_before_latest_move(story: Story) -> None:
    story.change("0003", date(2024, 1, 1), parent="norr")
    story.change("0003", date(2025, 3, 1), name="Nytt namn")

    with pytest.raises(Invalid, match="latest move"):
        story.change("0003", date(2023, 12, 31), open=False)
    story.change("0003", date(2024, 6, 1), open=False)

    with story.membership.read_only() as session:
        unit = get_unit(session, "0003")
        tree = load_tree(session)
    assert unit.open is False
    assert unit.valid_from == date(2024, 6, 1)
    tree.check_active_on("0003", date(2024, 5, 31))
    with pytest.raises(Invalid):
        tree.check_active_on("0003", date(2024, 6, 1))


@pytest.mark.parametrize(
    ("code", "into", "moved_members"), [("0001", "0003", 3), ("norr", "syd", 6)]
)
def test_merge_changes_no_counter_of_past_years(
    story: Story, code: str, into: str, moved_members: int
) -> None:
    # Each unit gets two members: an officer in the register, and one that only metrics knows.
    # Branch 0001 hands over its officer and its association's two, and norr all three units' six.
    vault = Vault(Cipher([DATA_KEY]), BlindIndex(b"a key for tests"))
    for unit in (*BRANCHES, "0001-by"):
        story.record_member_and_conversation(unit, date(2024, 5, 1))
        officer(story.membership, vault, "welcome_officer", unit, unit, joined_on=date(2023, 5, 1))
    story.change("SE", clock.today(), name="Deliver the members")

    def members_now() -> list[int]:
        with story.metrics.database.read_only() as session:
            values = values_in_year(session, (code, into, "SE"), clock.today().year)
        return [values[unit]["members"] for unit in (code, into, "SE")]

    before = story.counted()
    (_, successor, party) = members_now()
    story.merge(code, into)

    assert story.counted() == before
    assert before[code, "conversations.door", 2024] > 0
    assert members_now()[1:] == [successor + moved_members, party]
