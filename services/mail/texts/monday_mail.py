"""The variables of the mail that officers get on Mondays, with their unit's suggested actions."""

import tomllib
from collections.abc import Mapping, Sequence
from datetime import date, timedelta
from functools import partial
from importlib.resources import files
from typing import Any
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
from services.mail.this_week.queries import is_mailed, list_for_reader, read_week
from services.mail.this_week.rules import Thing
from services.mail.this_week.skipped_steps import list_skipped

MAX_THINGS = 3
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
    "knock": "/doors?",
    "talk": "/doors/reports?",
    "teach": "/courses?",
}
"""The page that each suggested action links to. Other actions link to the overview."""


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
        if own := list_for_reader(week, skipped, partial(is_mailed, unit_kind, roles)).things:
            things = format_things(own, reader.phrases, reader.site, unit)
            contents[member_id] = Content(values | {"things": things})
    return contents


def format_things(things: Sequence[Thing], phrases: Phrases, site: str, unit: str) -> str:
    """Format the first three suggested actions, each with its reason and a link."""
    texts = TEXTS[phrases.language]
    paragraphs = []
    for number, thing in enumerate(things[:MAX_THINGS], start=1):
        name = thing.kind
        title = texts[name].get("one" if thing.count == 1 else "title", texts[name]["title"])
        title += texts["others"]["one" if thing.others == 1 else "title"] if thing.others else ""
        lines = [f"{number}. {title}", _reason(thing, texts)]
        lines = [line.format_map(_values(thing, phrases)) for line in lines]
        page = PAGES.get(thing.remedy or name, "/?").format(year=thing.year)
        button = texts[name][thing.remedy or "button"]
        lines.append(f"{button}: {site}{page}unit={quote(unit)}")
        paragraphs.append("\n".join(lines))
    return "\n\n".join(paragraphs)


def _reason(thing: Thing, texts: Mapping[str, Any]) -> str:
    """Return the text that says why the action is suggested, with its placeholders unfilled."""
    own: Mapping[str, str] = texts[thing.kind]
    if thing.kind == "plan_activity" and not thing.day:
        return own["never"]
    if thing.goal and thing.goal.carried_from:
        return f"{own['reason']} {own['carried_over']}"
    return own["late"] if thing.is_undone and "late" in own else own["reason"]


def _values(thing: Thing, phrases: Phrases) -> dict[str, object]:
    def day(value: date | None) -> str:
        return phrases.format_day(value).split(" ", 1)[1] if value else ""

    values = vars(thing) | {"day": day(thing.day)}
    values["role"] = phrases.roles.get(thing.role or "", "")
    if thing.seats:
        values |= {"place": thing.seats.place or phrases.online, "on": day(thing.seats.starts_on)}
    if goal := thing.goal:
        # Metrics knows a new goal first if it is restarted first.
        names = PROGRAMME.goals[goal.key].name if goal.key in PROGRAMME.goals else {}
        values |= vars(goal) | {"goal": names.get(phrases.language, goal.key)}
    return values
