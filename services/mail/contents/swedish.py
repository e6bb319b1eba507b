"""Units, days, times and the details of an occasion, in Swedish."""

from datetime import date, datetime

from infra import clock
from infra.correspondence.occasions import OccasionDetails
from infra.organisation.tree import Node

WEEKDAYS = ("måndag", "tisdag", "onsdag", "torsdag", "fredag", "lördag", "söndag")
MONTHS = (
    *("januari", "februari", "mars", "april", "maj", "juni"),
    *("juli", "augusti", "september", "oktober", "november", "december"),
)
POST_NAMES = {
    "welcome_officer": "medlemsansvarig",
    "programme_officer": "verksamhetsansvarig",
    "study_organiser": "studieorganisatör",
    "union_leader": "facklig ledare",
    "registrar": "registeransvarig",
    "chair": "ordförande",
}


def format_unit(party: str, unit: Node | None) -> str:
    """Name a unit as a sender. A district or a branch has only the name of its place."""
    if unit is None or unit.kind == "party":
        return party
    return f"{party} i {unit.name}" if unit.kind in ("district", "branch") else unit.name


def format_day(day: date) -> str:
    return f"{WEEKDAYS[day.weekday()]} {day.day} {MONTHS[day.month - 1]} {day.year}"


def format_instant(instant: datetime) -> str:
    local = instant.astimezone(clock.STOCKHOLM)
    return f"{format_day(local.date())} kl. {local:%H.%M}"


def format_when(occasion: OccasionDetails) -> str:
    if occasion.starts_at is None or occasion.ends_at is None:
        return format_day(occasion.starts_on) if occasion.starts_on else "när det passar dig"
    start, end = format_instant(occasion.starts_at), occasion.ends_at.astimezone(clock.STOCKHOLM)
    if clock.day_of(occasion.starts_at) == end.date():
        return f"{start}–{end:%H.%M}"
    return f"{start} till {format_instant(end)}"


def format_details(occasion: OccasionDetails, page: str | None) -> str:
    """Say when and how to take part, followed by the agenda and the address of a public page."""
    lines = [f"När: {format_when(occasion)}"]
    if occasion.mode != "remote" and occasion.place:
        lines.append(f"Var: {occasion.place}")
    if occasion.mode != "physical":
        label = "Digitalt" if occasion.mode == "remote" else "Du kan också delta digitalt"
        lines.append(f"{label}: {occasion.link or 'arrangören ger dig länken'}")
    paragraphs = [
        "\n".join(lines),
        occasion.description,
        page and f"Mötet är öppet för alla. Tipsa gärna en vän: {page}",
    ]
    return "\n\n".join(filter(None, paragraphs))
