"""Plays a year against a simulated fee system. Both registers must end up with the same facts."""

import random
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from itertools import count
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.outgoing import FeeSystemChange
from tests.membership.factories.changes import Changes
from tests.membership.factories.fee_files import import_rows, missing_in_fee_system, read_fee_list
from tests.membership.factories.members import leave, transfer

pytestmark = pytest.mark.slow

Person = dict[str, Any]

FIELDS = ("name", "email", "street", "unit", "joined_on", "paid_until", "left_on", "reason")
BRANCHES = ("1280", "1281", "1282")
YEAR = 2025
LAST_YEAR = date(YEAR - 1, 12, 31)
THIS_YEAR = date(YEAR, 12, 31)


@dataclass
class FeeSystem:
    """It knows people by its own numbers, and does not keep Samtal's ids."""

    people: dict[str, Person] = field(default_factory=dict)
    numbers: Any = field(default_factory=lambda: map(str, count(7001)))

    def add(self, person: Person) -> None:
        self.people[next(self.numbers)] = dict(person)

    def find(self, name: str) -> Person | None:
        return next((person for person in self.people.values() if person["name"] == name), None)

    def take(self, changes: list[FeeSystemChange]) -> None:
        for change in changes:
            known = self.people.get(change.member_number or "") or self.find(change.name)
            if known is None:
                self.add({name: getattr(change, name) for name in FIELDS})
            else:
                names = [*change.changed, *(["reason"] if change.left_on else [])]
                known |= {name: getattr(change, name) for name in names}

    def drop_unpaid(self) -> set[str]:
        unpaid = [n for n, person in self.people.items() if person["paid_until"] == LAST_YEAR]
        dropped = [self.people.pop(n) for n in unpaid if not self.people[n]["left_on"]]
        return {person["name"] for person in dropped}

    def rows(self) -> list[Person]:
        return [{"member_number": number, **person} for number, person in self.people.items()]


class Party:
    """`facts` is what has really happened, by name. Each event is told to only one register."""

    def __init__(self, do: Changes, seed: int) -> None:
        self.do = do
        self.random = random.Random(seed)
        self.fee_system = FeeSystem()
        self.facts: dict[str, Person] = {}
        self.resting: dict[str, int] = {}

    def new_person(self, **details: object) -> Person:
        n = len(self.facts)
        person = dict.fromkeys(FIELDS) | {
            "name": f"Eva {chr(65 + n // 26)}{chr(97 + n % 26)}berg",
            "email": f"eva{n}@example.se",
            "street": "Storgatan 1",
            "unit": self.random.choice(BRANCHES),
            "joined_on": clock.today(),
        }
        self.facts[person["name"]] = person | details
        return self.facts[person["name"]]

    def register(self) -> dict[str, Person]:
        with self.do.database.read_only() as session:
            members = session.scalars(select(Member)).all()
            people = [(member, self.do.vault.decrypt(member.personal)) for member in members]
            assert len({personal["name"] for _, personal in people}) == len(people)
            return {
                personal["name"]: {
                    name: getattr(member, name, personal.get(name))
                    for name in (*FIELDS, "id", "member_number")
                }
                for member, personal in people
            }

    def happenings(self) -> list[tuple[Person, Person]]:
        """Choose a move, a new address, a death and two late payments, for members in both."""
        month = clock.today().month
        today = clock.today()
        free = [
            person
            for name, person in self.facts.items()
            if not person["left_on"] and self.resting.get(name, 0) < month
        ]
        mover, changer, dead, *others = self.random.sample(free, len(free))
        unit = self.random.choice([branch for branch in BRANCHES if branch != mover["unit"]])
        late = [person for person in others if person["paid_until"] != THIS_YEAR][:2]
        happenings = [
            (mover, {"unit": unit, "street": f"Nygatan {month}"}),
            (changer, {"email": f"{month}.{changer['email']}"}),
            (dead, {"left_on": today, "reason": "death"}),
            *((person, {"paid_until": THIS_YEAR}) for person in late),
        ]
        for person, news in happenings:
            person.update(news)
            self.resting[person["name"]] = month + 2
        return happenings

    def live_in_samtal(self) -> None:
        register = self.register()
        for person, news in self.happenings():
            member_id: UUID = register[person["name"]]["id"]
            if "left_on" in news:
                leave(self.do.database, member_id, news["left_on"], news["reason"])
                continue
            if "unit" in news:
                transfer(self.do.database, member_id, news["unit"], clock.today())
            self.do.edit(member_id, **{name: news[name] for name in news.keys() - {"unit"}})
        joiner = self.new_person()
        self.do.join(**joiner)
        self.resting[joiner["name"]] = clock.today().month + 2

    def live_in_fee_system(self) -> None:
        for person, news in self.happenings():
            known = self.fee_system.find(person["name"])
            assert known is not None
            known |= news
        joiner = self.new_person(paid_until=THIS_YEAR)
        self.fee_system.add(joiner)
        self.resting[joiner["name"]] = clock.today().month

    def import_file(self) -> None:
        state = import_rows(self.do, self.fee_system.rows(), is_complete=True)
        assert state.counts.rejected == 0
        assert state.is_wrong_year is False

    def end_missing(self, expected: set[str]) -> None:
        assert set(read_fee_list(self.do, "missing")) == expected
        for name in expected:
            leave(self.do.database, self.register()[name]["id"], clock.today(), "unpaid")
            self.facts[name] |= {"left_on": clock.today(), "reason": "unpaid"}


def facts_in(people: list[Person]) -> dict[str, Person]:
    return {person["name"]: {name: person[name] for name in FIELDS} for person in people}


def test_registers_agree_after_twelve_months(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    def go_to(month: int, day: int) -> None:
        monkeypatch.setattr(clock, "now", lambda: datetime(YEAR, month, day, 12, tzinfo=UTC))

    go_to(1, 2)
    party = Party(Changes(database, vault), seed=65)
    for n in range(70):
        paid_until = THIS_YEAR if n < 10 else LAST_YEAR
        party.fee_system.add(party.new_person(joined_on=date(2019, 3, 1), paid_until=paid_until))
    party.import_file()
    download: list[FeeSystemChange] = []
    dropped: set[str] = set()

    for month in range(1, 13):
        go_to(month, 10)
        # Every third month, nobody gives the fee system its download.
        if month % 3:
            party.fee_system.take(download)
        party.live_in_samtal()
        party.live_in_fee_system()
        go_to(month, 28)
        leaving = party.fee_system.drop_unpaid() if month == 11 else set()
        party.import_file()
        party.end_missing(leaving)
        dropped |= leaving
        assert facts_in([*party.register().values()]) == party.facts, month
        download = missing_in_fee_system(party.do)

    party.fee_system.take(download)
    party.import_file()

    ours = [person for name, person in party.register().items() if name not in dropped]
    theirs = party.fee_system.rows()
    assert dropped
    assert facts_in(ours) == facts_in(theirs) == facts_in([party.facts[e["name"]] for e in ours])
    numbers = [
        {person["name"]: person["member_number"] for person in side} for side in (ours, theirs)
    ]
    assert numbers[0] == numbers[1]
    assert missing_in_fee_system(party.do) == []
    assert read_fee_list(party.do, "missing") == []
