"""Formats units, days, times and the details of meetings and courses in each language."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from infra import clock
from infra.correspondence.languages import Language
from infra.correspondence.occasions import OccasionDetails
from infra.organisation.tree import Node
from infra.programme.current import PROGRAMME


@dataclass(frozen=True, kw_only=True)
class Phrases:
    """One language. The names of weekdays and months are separated by spaces."""

    language: Language
    weekdays: str
    months: str
    harassment_recipient: str
    time: str
    at: str
    until: str
    within: str
    any_time: str
    when: str
    where: str
    online: str
    also_online: str
    link_follows: str
    is_open: str
    is_waiting: str
    sent_by: str
    choose_mail: str

    @property
    def posts(self) -> Mapping[str, str]:
        """The names of the posts, by key."""
        names = {key: post.name.get(self.language, key) for key, post in PROGRAMME.posts.items()}
        return names | {"harassment_recipient": self.harassment_recipient}

    def format_unit(self, party: str, unit: Node | None) -> str:
        """Name a unit as a sender. A district or a branch has only the name of its place."""
        if unit is None or unit.kind == "party":
            return party
        is_place = unit.kind in ("district", "branch")
        return f"{party} {self.within} {unit.name}" if is_place else unit.name

    def format_day(self, day: date) -> str:
        weekday, month = self.weekdays.split()[day.weekday()], self.months.split()[day.month - 1]
        return f"{weekday} {day.day} {month} {day.year}"

    def format_instant(self, instant: datetime) -> str:
        local = instant.astimezone(clock.TIME_ZONE)
        return f"{self.format_day(local.date())} {self.at} {local:{self.time}}"

    def format_when(self, occasion: OccasionDetails) -> str:
        if occasion.starts_at is None or occasion.ends_at is None:
            return self.format_day(occasion.starts_on) if occasion.starts_on else self.any_time
        if clock.are_whole_days(occasion.starts_at, occasion.ends_at):
            first = self.format_day(clock.day_of(occasion.starts_at))
            last = self.format_day(clock.day_of(occasion.ends_at) - timedelta(days=1))
            return first if first == last else f"{first} {self.until} {last}"
        start = self.format_instant(occasion.starts_at)
        end = occasion.ends_at.astimezone(clock.TIME_ZONE)
        if clock.day_of(occasion.starts_at) == end.date():
            return f"{start}–{end:{self.time}}"
        return f"{start} {self.until} {self.format_instant(end)}"

    def format_details(self, occasion: OccasionDetails, page: str | None) -> str:
        """Format the time, place or link, agenda and URL of the public page."""
        lines = [f"{self.when}: {self.format_when(occasion)}"]
        if occasion.mode != "remote" and occasion.place:
            lines.append(f"{self.where}: {occasion.place}")
        if occasion.mode != "physical":
            label = self.online if occasion.mode == "remote" else self.also_online
            lines.append(f"{label}: {occasion.link or self.link_follows}")
        paragraphs = ["\n".join(lines), occasion.description, page and f"{self.is_open}: {page}"]
        return "\n\n".join(filter(None, paragraphs))


PHRASES: Mapping[Language, Phrases] = {
    "sv": Phrases(
        language="sv",
        weekdays="måndag tisdag onsdag torsdag fredag lördag söndag",
        months="januari februari mars april maj juni juli augusti september oktober november "
        "december",
        harassment_recipient="mottagare av anmälningar om trakasserier",
        time="%H.%M",
        at="kl.",
        until="till",
        within="i",
        any_time="när det passar dig",
        when="När",
        where="Var",
        online="Digitalt",
        also_online="Du kan också delta digitalt",
        link_follows="arrangören ger dig länken",
        is_open="Mötet är öppet för alla. Tipsa gärna en vän",
        is_waiting="Du står på väntelistan. Vi skriver om du får en plats.",
        sent_by="Skickat av",
        choose_mail="Välj vilka mejl du får",
    ),
    "en": Phrases(
        language="en",
        weekdays="Monday Tuesday Wednesday Thursday Friday Saturday Sunday",
        months="January February March April May June July August September October November "
        "December",
        harassment_recipient="recipient of harassment reports",
        time="%H:%M",
        at="at",
        until="to",
        within="in",
        any_time="whenever it suits you",
        when="When",
        where="Where",
        online="Online",
        also_online="You can also take part online",
        link_follows="the organiser will give you the link",
        is_open="The meeting is open to everyone. Do tell a friend",
        is_waiting="You are on the waiting list. We will write if you get a seat.",
        sent_by="Sent by",
        choose_mail="Choose which mail you get",
    ),
}
