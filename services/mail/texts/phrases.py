"""Formats units, days, times and the details of activities and courses in each language."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from infra.contracts.languages import Language
from infra.contracts.occasions import OccasionDetails
from infra.formats.markdown import format_links
from infra.localisation import clock
from infra.localisation.texts import CATALOGUES
from infra.programme.current import PROGRAMME
from infra.programme.tree import Node


@dataclass(frozen=True, kw_only=True)
class Phrases:
    """The phrases of one language. The names of weekdays and months are separated by spaces."""

    language: Language
    weekdays: str
    months: str
    time: str
    at: str
    until: str
    within: str
    any_time: str
    when: str
    where: str
    leader: str
    online: str
    also_online: str
    link_follows: str
    is_open: str
    is_waiting: str
    waiting_list: str
    dates: str
    sent_by: str
    choose_mail: str
    withdraw_consent: str
    confirm_signup: str
    own_page: str
    unwanted_membership: str
    privacy_notice: str

    @property
    def roles(self) -> Mapping[str, str]:
        """The names of the roles, by key."""
        return {key: role.name.get(self.language, key) for key, role in PROGRAMME.roles.items()}

    def format_unit(self, party: str, unit: Node | None) -> str:
        """Return a unit's sender name, with the party's name first for a district or a branch."""
        if unit is None or unit.kind == "party":
            return party
        is_place = unit.kind in ("district", "branch")
        return f"{party} {self.within} {unit.name}" if is_place else unit.name

    def format_day(self, day: date) -> str:
        weekday = self.weekdays.split()[day.weekday()]
        month = self.months.split()[day.month - 1]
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

    def format_dates(
        self,
        dates: Sequence[OccasionDetails],
        described: OccasionDetails,
        waits: Sequence[OccasionDetails],
    ) -> str:
        """List the dates of a recurring activity, one per line.

        If any date has another place than `described`, the date that the mail describes in full,
        every line names its place. Dates in `waits` are marked as "waiting list".
        """
        places_differ = (
            len({(occasion.mode, occasion.place) for occasion in (described, *dates)}) > 1
        )
        lines = []
        for occasion in dates:
            line = f"- {self.format_when(occasion)}"
            if places_differ:
                place = self.online if occasion.mode == "remote" else occasion.place
                line += f", {place}" if place else ""
            lines.append(f"{line} ({self.waiting_list})" if occasion in waits else line)
        return "\n".join(lines)

    def format_details(
        self, occasion: OccasionDetails, page: str | None, leader: str | None = None
    ) -> str:
        """Format the time, place or link, leader, agenda and URL of the public page."""
        lines = [f"{self.when}: {self.format_when(occasion)}"]
        if occasion.mode != "remote" and occasion.place:
            lines.append(f"{self.where}: {occasion.place}")
        if occasion.mode != "physical":
            label = self.online if occasion.mode == "remote" else self.also_online
            lines.append(f"{label}: {occasion.link or self.link_follows}")
        if leader:
            lines.append(f"{self.leader}: {leader}")
        description = format_links(occasion.description or "").plain
        paragraphs = ["\n".join(lines), description, page and f"{self.is_open}: {page}"]
        return "\n\n".join(filter(None, paragraphs))


PHRASES: Mapping[Language, Phrases] = {
    language: Phrases(language=language, **texts["mail_phrases"])
    for language, texts in CATALOGUES.items()
}
