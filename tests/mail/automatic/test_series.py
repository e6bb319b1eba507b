"""One message about several dates of a series."""

from dataclasses import replace
from datetime import timedelta
from uuid import uuid4

import pytest

from infra.contracts.occasions import Participants
from infra.localisation import clock
from services.mail.messages.delivery_counts import count_deliveries
from services.mail.messages.models import Message, new_message
from services.mail.sending.preparation import prepare_messages
from services.mail.texts.contents import Content, ContentReader
from services.mail.texts.kinds import KINDS
from tests.mail.harness import TREE, MailHarness, activity


class Series:
    """Three dates. The person waits for the first, and has a seat on the second."""

    def __init__(self, mail_harness: MailHarness) -> None:
        self.mail_harness = mail_harness
        self.person = mail_harness.person()
        starts = [clock.now() + timedelta(weeks=week) for week in (1, 2, 3)]
        self.dates = [
            activity(uid=str(number), starts_at=start, ends_at=start + timedelta(hours=1))
            for number, start in enumerate(starts)
        ]
        ids = [self.person.person_id]
        self.by_id = by_id = {occasion.id: occasion for occasion in self.dates}
        people = [([], ids), (ids, []), ([], [])]
        lists = {
            occasion_id: Participants(seated=seated, waiting=waiting)
            for occasion_id, (seated, waiting) in zip(by_id, people, strict=True)
        }
        mail_harness.lookups.occasion = lambda _, occasion_id: by_id[occasion_id]
        mail_harness.lookups.participants = lambda _, occasion_id: lists[occasion_id]

    def message(self, kind: str, *numbers: int) -> Message:
        ids = [self.dates[number].id for number in numbers]
        about = {"about_id": ids[0], "about_ids": [str(occasion_id) for occasion_id in ids]}
        return new_message(id=uuid4(), kind=kind, source="campaign", **about)

    def read(self, kind: str, *numbers: int) -> Content | None:
        reader = ContentReader(
            self.mail_harness.database,
            self.mail_harness.lookups,
            TREE,
            "https://party.example",
            "Partiet",
        )
        contents = KINDS[kind].read_contents(reader, self.message(kind, *numbers), [self.person])
        return contents.get(self.person.person_id)


@pytest.fixture
def series(mail_harness: MailHarness) -> Series:
    return Series(mail_harness)


@pytest.mark.parametrize("kind", ["confirmation", "moved"])
def test_message_lists_own_dates_and_marks_the_waits(series: Series, kind: str) -> None:
    content = series.read(kind, 1, 2, 0)
    assert ["(i kö)" in line for line in content.values["dates"].splitlines()] == [True, False]
    assert [calendar.uid for calendar in content.calendars] == ["1"]


def test_release_skips_a_seat_that_the_person_has_again(series: Series) -> None:
    entries = series.read("released", 0, 1, 2).calendars
    assert [(entry.uid, entry.cancelled) for entry in entries] == [("0", True), ("2", True)]
    assert series.read("released", 1) is None


@pytest.mark.parametrize(("lost", "is_signed_up"), [((0,), True), ((2,), False), ((0, 2), False)])
def test_release_tells_whether_the_person_still_waits(
    series: Series, lost: tuple[int, ...], is_signed_up: bool
) -> None:
    assert series.read("released", *lost).flags == {"is_signed_up": is_signed_up}


@pytest.mark.parametrize(("second", "is_named"), [("Aulan", False), ("Torget", True)])
def test_every_date_names_its_place_if_the_places_differ(
    series: Series, second: str, is_named: bool
) -> None:
    places = ["Aulan", second]
    for occasion, place in zip(series.dates[:2], places, strict=True):
        series.by_id[occasion.id] = replace(occasion, mode="physical", place=place)
    lines = series.read("moved", 0, 1).values["dates"].splitlines()
    assert [place in line for place, line in zip(places, lines, strict=True)] == [is_named] * 2


@pytest.mark.parametrize(("later", "state"), [((0,), "waiting"), ((2, 1, 0), "suppressed")])
def test_later_move_supersedes_only_a_message_that_it_covers(
    series: Series, later: tuple[int, ...], state: str
) -> None:
    database = series.mail_harness.database
    messages = [series.message("moved", 0, 1)]
    first_id = messages[0].id
    for message in (*messages, series.message("moved", *later)):
        with database.transaction() as session:
            session.add(message)
        prepare_messages(database, series.mail_harness.lookups)
    with database.read_only() as session:
        assert [
            counted_state for counted_state, _ in count_deliveries(session, [first_id])[first_id]
        ] == [state]
