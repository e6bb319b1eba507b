"""The variables of the mail that officers get on Mondays, with the top of their to-do list.

Each line of the list is a `ToDo`, and becomes one paragraph:

    1. Call 4 new members and 3 others
    Somebody has waited for the welcome call since 2 March 2026.
    Open the list: https://samtal.example/calls?unit=1280

The texts are in `data/monday_mail/`, which has a TOML table for each kind of to-do:

    [call_newcomers]
    one = "Call a new member"    # Optional. It replaces the title if the count is 1.
    title = "Call {count} new members"
    reason = "Somebody has waited for the welcome call since {day}."
    button = "Open the list"

The kind `catch_up` is about a goal that is behind. Its button and page depend on its `remedy`,
which is the work that would help, such as `knock` (on doors).
"""

import tomllib
from collections.abc import Mapping, Sequence
from datetime import date, timedelta
from functools import partial
from importlib.resources import files
from urllib.parse import quote

from infra.contracts.languages import LANGUAGES
from infra.contracts.recipients import Recipient
from infra.core.errors import Unavailable
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.validation.schema import not_none
from services.mail.messages.models import Message
from services.mail.texts.contents import Content, ContentReader, Contents
from services.mail.texts.phrases import Phrases
from services.mail.to_do.queries import is_mailed, list_for_reader, read_week
from services.mail.to_do.skipped_steps import list_skipped
from services.mail.to_do.to_dos import ToDo

Texts = Mapping[str, Mapping[str, str]]
"""One language's TOML tables."""

MAX_TO_DOS = 3
MAX_WAIT = timedelta(days=2)
FOLDER = files("services.mail.texts") / "data/monday_mail"
TEXTS = {
    language: tomllib.loads((FOLDER / f"{language}.toml").read_text("utf-8"))
    for language in LANGUAGES
}

PAGES = {
    "check_expelled": "/members/duplicates?list=expelled&",
    "print_report": "/annual-report?year={year}&",
    "set_targets": "/goals/targets?year={year}&",
    "call_newcomers": "/calls?",
    "call_prospects": "/calls?",
    "answer_hosts": "/activities?",
    "confirm_board": "/roles/new-board?",
    "end_lapses": "/fees?list=lapsed&",
    "answer_consultation": "/consultations?",
    "handle_proposals": "/consultations/proposals?",
    "report_activities": "/activities?list=unreported&own=1&",
    "record_completions": "/courses/sessions?",
    # The remedies of `catch_up`:
    "knock": "/doors?",
    "talk": "/doors/reports?",
    "teach": "/courses?",
}
"""The page for each `ToDo.action`. The query is completed with `unit=`."""

OVERVIEW_PAGE = "/?"


def is_too_late(message: Message) -> bool:
    return message.due_at + MAX_WAIT < clock.now()


def read_monday_mail(
    reader: ContentReader, message: Message, recipients: Sequence[Recipient]
) -> Contents:
    contents = read_for_officers(reader, message)
    ids = [recipient.person_id for recipient in recipients]
    return {person_id: contents[person_id] for person_id in ids if person_id in contents}


def read_for_officers(reader: ContentReader, message: Message) -> Contents:
    """Return the content for each of the unit's officers who has something to do."""
    unit = not_none(message.unit)
    week = read_week(reader.database, reader.lookups, reader.tree, unit)
    if week.missing:
        raise Unavailable(f"{week.missing[0]} does not answer. Try again in a few seconds.")
    if week.not_started:
        return {}
    with reader.database.read_only() as session:
        skipped = list_skipped(session, unit)
    unit_kind = reader.tree.check_known(unit).kind
    values = {"unit": reader.unit_name(unit), "overview_link": f"{reader.site}/?unit={quote(unit)}"}
    officers = [officer for officer in reader.lookups.officers(unit) if officer.unit == unit]
    contents: Contents = {}
    for member_id in {officer.member_id for officer in officers}:
        roles = {officer.role for officer in officers if officer.member_id == member_id}
        is_for_officer = partial(is_mailed, unit_kind, roles)
        own_list = list_for_reader(week, skipped, is_for_officer)
        if own_list.to_dos:
            to_dos = format_to_dos(own_list.to_dos, reader.phrases, reader.site, unit)
            contents[member_id] = Content(values | {"to_dos": to_dos})
    return contents


def format_to_dos(to_dos: Sequence[ToDo], phrases: Phrases, site: str, unit: str) -> str:
    """Format the first three suggested actions, each with its reason and a link."""
    texts = TEXTS[phrases.language]
    paragraphs = []
    for number, to_do in enumerate(to_dos[:MAX_TO_DOS], start=1):
        values = _placeholder_values(to_do, phrases)
        title = _title(to_do, texts).format_map(values)
        reason = _reason(to_do, texts).format_map(values)
        button = texts[to_do.kind][to_do.remedy or "button"]
        page = PAGES.get(to_do.action, OVERVIEW_PAGE).format(year=to_do.year)
        link = f"{site}{page}unit={quote(unit)}"
        paragraphs.append(f"{number}. {title}\n{reason}\n{button}: {link}")
    return "\n\n".join(paragraphs)


def _title(to_do: ToDo, texts: Texts) -> str:
    """Return the title, with its placeholders unfilled."""
    title = _singular_or_plural(texts[to_do.kind], to_do.count)
    if to_do.others:
        # One line covers all kinds of call, so add " and {others} others".
        title += _singular_or_plural(texts["others"], to_do.others)
    return title


def _singular_or_plural(table: Mapping[str, str], count: int) -> str:
    return table["one"] if count == 1 and "one" in table else table["title"]


def _reason(to_do: ToDo, texts: Texts) -> str:
    """Return the text that says why the action is suggested, with its placeholders unfilled."""
    table = texts[to_do.kind]
    if to_do.kind == "plan_activity" and not to_do.day:
        return table["never"]  # The unit has never held an activity.
    if to_do.goal and to_do.goal.carried_from:
        return f"{table['reason']} {table['carried_over']}"  # The target is an earlier year's.
    if to_do.is_undone and "late" in table:
        return table["late"]  # The deadline has passed.
    return table["reason"]


def _placeholder_values(to_do: ToDo, phrases: Phrases) -> dict[str, object]:
    values = vars(to_do) | {"day": _format_date(to_do.day, phrases)}
    values["role"] = phrases.roles.get(to_do.role or "", "")
    if to_do.seats:
        values["place"] = to_do.seats.place or phrases.online
        values["on"] = _format_date(to_do.seats.starts_on, phrases)
    if to_do.goal:
        values |= vars(to_do.goal)
        values["goal"] = _goal_name(to_do.goal.key, phrases)
    return values


def _format_date(day: date | None, phrases: Phrases) -> str:
    """Format a day without its weekday, such as "2 March 2026"."""
    if day is None:
        return ""
    _weekday, day_month_year = phrases.format_day(day).split(" ", 1)
    return day_month_year


def _goal_name(key: str, phrases: Phrases) -> str:
    # A service reads the programme when it starts. If a goal has been added, and metrics has been
    # restarted but this service has not, metrics reports a goal that is unknown here.
    if key not in PROGRAMME.goals:
        return key
    return PROGRAMME.goals[key].name.get(phrases.language, key)
