"""The variables of mail about a person's own sign-ups, such as a confirmation or a cancellation.

Each such kind of mail in `kinds.py` names one `read_` function here. It is called just before
sending, and returns the template's variables for each recipient. A recipient who is left out gets
no mail, for example somebody who has withdrawn since their confirmation was queued.

The function gets the message's occasions (activities or course sessions) that are not outdated,
earliest first. There are several only if the message is about several dates of a series.
"""

from dataclasses import dataclass, replace
from uuid import UUID

from infra.contracts.occasions import OccasionDetails
from infra.localisation.texts import ADDRESSES
from infra.validation.schema import not_none
from services.mail.messages.models import Message
from services.mail.messages.summoned import find_summoned
from services.mail.texts.contents import Content, ContentReader, Contents
from services.mail.texts.occasions import (
    Occasions,
    Recipients,
    calendar_entry,
    occasion_values,
    with_date_list,
)


@dataclass(frozen=True)
class Signups:
    """One person's sign-ups for a message's `occasions`, and the link that withdraws them.

    The person has a seat at the occasions in `seats`, and is on the waiting list of `waits`.
    `summonses` are meetings to which they were summoned, and which only some kinds of mail look up.
    """

    occasions: Occasions
    seats: list[OccasionDetails]
    waits: list[OccasionDetails]
    withdraw_link: str
    summonses: Occasions = ()

    @property
    def dates(self) -> list[OccasionDetails]:
        ids = {occasion.id for occasion in (*self.seats, *self.waits, *self.summonses)}
        return [occasion for occasion in self.occasions if occasion.id in ids]

    def only_seats(self) -> "Signups":
        return replace(self, waits=[])

    def only_waits(self) -> "Signups":
        return replace(self, seats=[])


def read_confirmation(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    contents = {
        person_id: _describe_signups(reader, message, signups)
        for person_id, signups in _find_signups(reader, message, occasions, recipients).items()
        if signups.seats
    }
    for guest in recipients:
        if guest.confirmation_token and guest.person_id in contents:
            link = f"{reader.site}{ADDRESSES['meet']}/{guest.unit}#g={guest.confirmation_token}"
            contents[guest.person_id] = contents[guest.person_id].with_values(confirm_link=link)
    return contents


def read_waiting_list(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    return {
        person_id: _describe_signups(reader, message, signups.only_waits())
        for person_id, signups in _find_signups(reader, message, occasions, recipients).items()
        if signups.waits
    }


def read_seat(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    return {
        person_id: _describe_signups(reader, message, signups.only_seats())
        for person_id, signups in _find_signups(reader, message, occasions, recipients).items()
        if signups.seats
    }


def read_reminder(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    """Describe the person's seats, without attaching the calendar entries again."""
    seats = read_seat(reader, message, occasions, recipients)
    return {person_id: replace(content, calendars=()) for person_id, content in seats.items()}


def read_move(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    return {
        person_id: replace(
            _describe_signups(reader, message, signups),
            flags={"is_signed_up": bool(signups.seats or signups.waits)},
        )
        for person_id, signups in _find_concerned(reader, message, occasions, recipients).items()
        if signups.dates
    }


def read_cancellation(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    return {
        person_id: _describe_signups(reader, message, _as_cancelled(signups))
        for person_id, signups in _find_concerned(reader, message, occasions, recipients).items()
        if signups.dates
    }


def read_release(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> Contents:
    """Describe the seats that each person has lost, and remove those dates from their calendar.

    A date is left out if the person has got a seat there again since the message was queued.
    Somebody who now waits for all the dates, as after an undone merge, is still signed up.
    """
    contents = {}
    for person_id, signups in _find_signups(reader, message, occasions, recipients).items():
        lost = [occasion for occasion in occasions if occasion not in signups.seats]
        if lost:
            former_signups = replace(signups, seats=lost, waits=[])
            contents[person_id] = replace(
                _describe_signups(reader, message, _as_cancelled(former_signups)),
                flags={"is_signed_up": lost == signups.waits},
            )
    return contents


def _as_cancelled(signups: Signups) -> Signups:
    """Mark the seats' occasions as cancelled, so that their calendar entries cancel the old ones.

    The online link and the agenda are removed, since the person may have lost the right to them.
    """
    seats = [
        replace(occasion, is_cancelled=True, link=None, description=None)
        for occasion in signups.seats
    ]
    return replace(signups, seats=seats)


def _find_concerned(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> dict[UUID, Signups]:
    """As `_find_signups`, with the meetings to which each person was summoned."""
    signups = _find_signups(reader, message, occasions, recipients)
    for meeting in filter(lambda occasion: occasion.is_formal, occasions):
        people = reader.lookups.participants(not_none(message.source), meeting.id)
        for person_id in find_summoned(reader.database, reader.lookups, meeting, people, signups):
            own = signups[person_id]
            signups[person_id] = replace(own, summonses=[*own.summonses, meeting])
    return signups


def _find_signups(
    reader: ContentReader, message: Message, occasions: Occasions, recipients: Recipients
) -> dict[UUID, Signups]:
    source = not_none(message.source)
    lists = [(occasion, reader.lookups.participants(source, occasion.id)) for occasion in occasions]
    # A guest has a path for withdrawing from each date. Keep that of their earliest date.
    guest_paths: dict[str, str] = {}
    for _, people in reversed(lists):  # Earlier dates overwrite later ones.
        guest_paths |= people.guest_paths
    signups = {}
    for recipient in recipients:
        person_id = recipient.person_id
        # A member signs in to withdraw. A guest cannot, and gets a personal link instead.
        is_member = recipient.is_addressed_as_member
        path = "/me/calendar" if is_member else guest_paths.get(str(person_id))
        signups[person_id] = Signups(
            occasions=occasions,
            seats=[occasion for occasion, people in lists if person_id in people.seated],
            waits=[occasion for occasion, people in lists if person_id in people.waiting],
            withdraw_link=reader.site + path if path else "",
        )
    return signups


def _describe_signups(reader: ContentReader, message: Message, signups: Signups) -> Content:
    """Describe a person's dates, with a calendar entry for each at which they have a seat."""
    source = not_none(message.source)
    phrases = reader.phrases
    if signups.seats:
        first = signups.seats[0]
        values = occasion_values(reader, source, first)
        values = with_date_list(phrases, values, first, signups.dates, signups.waits)
    else:
        # The link to an online meeting is only for participants with a seat.
        first = (signups.waits or signups.summonses)[0]
        values = occasion_values(reader, source, replace(first, link=None))
        if signups.waits:
            values["details"] += f"\n\n{phrases.is_waiting}"
        values = with_date_list(phrases, values, first, signups.dates)
    entries = [
        calendar_entry(occasion, occasion_values(reader, source, occasion)["details"], phrases)
        for occasion in signups.seats
    ]
    values["withdraw_link"] = signups.withdraw_link if signups.seats or signups.waits else ""
    return Content(values, [entry for entry in entries if entry])
