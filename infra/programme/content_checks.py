"""Validates the content in a party's configuration: activity kinds, topics, courses and so on."""

import re
from collections.abc import Iterator, Mapping

from infra.programme.faults import (
    COURSES_FILE,
    GUIDES_FILE,
    PRIVACY_FILE,
    TEMPLATES_FILE,
    Fault,
    unknown,
)
from infra.programme.model import Programme
from infra.programme.vocabulary import (
    CAMPAIGN_METHODS,
    COMMITMENT_KEY,
    FACTS,
    GUIDED_TASKS,
    INTRODUCTION,
)

MAX_TITLE_LENGTH = 200
MAX_TEXT_LENGTH = 10_000
MAX_MATERIAL_LENGTH = 19_000
"""The maximum length of the text material in a template for activities, over all languages."""

MAX_NOTICE_LENGTH = 30_000


def find_content_faults(programme: Programme) -> Iterator[Fault]:
    for check in (_activity_kinds, _topics, _commitments, _templates, _guides, _courses, _privacy):
        yield from check(programme)


def _activity_kinds(programme: Programme) -> Iterator[Fault]:
    if not programme.activity_kinds:
        yield Fault("activity_kinds", 'Is empty. Add one, such as social = { name = "Social" }.')
    conferences = [key for key, kind in programme.activity_kinds.items() if kind.conference]
    if programme.features.conference and len(conferences) != 1:
        message = "Give exactly one kind conference = true, or remove features.conference."
        yield Fault("activity_kinds", message)
    for key in conferences:
        if programme.activity_kinds[key].board_only:
            yield Fault(
                f"activity_kinds.{key}.board_only", "All units see a conference. Remove it."
            )
    if conferences and not programme.features.conference:
        message = "Remove it, or set conference = true under [features]."
        yield Fault(f"activity_kinds.{conferences[0]}.conference", message)


def _topics(programme: Programme) -> Iterator[Fault]:
    for section in ("topics", "topic_aliases"):
        for key in getattr(programme, section):
            if not re.fullmatch(r"[a-zß-öø-ɏ]+([ _-][a-zß-öø-ɏ]+)*", key) or key != key.lower():
                message = "Not a topic. Use small letters, with _ between words."
                yield Fault(f"{section}.{key}", message)
    for key in programme.competences:
        if not re.fullmatch(r"\w+([ -]\w+)*", key) or key != key.lower():
            yield Fault(f"competences.{key}", "Not a key. Use small letters, with _ between words.")
    for alias, topic in programme.topic_aliases.items():
        if topic not in programme.topics:
            yield Fault(f"topic_aliases.{alias}", unknown("topic", topic, programme.topics))
        if alias in programme.topics:
            yield Fault(f"topic_aliases.{alias}", "Is also a topic. Remove one of the two.")


def _commitments(programme: Programme) -> Iterator[Fault]:
    facts = [
        *FACTS,
        *(["conference_attended"] if programme.features.conference else []),
        *(f"activity.{kind}" for kind in programme.activity_kinds),
        *(f"course.{kind}" for kind in programme.course_kinds),
        *(f"role.{role}" for role in programme.roles),
    ]
    for key, commitment in programme.commitments.items():
        place = f"commitments.{key}"
        if not re.fullmatch(COMMITMENT_KEY, key):
            yield Fault(place, "Not a key. Use letters from a to z, with _ or . between words.")
        if commitment.fact is not None and commitment.fact not in facts:
            yield Fault(f"{place}.fact", unknown("fact", commitment.fact, facts))
        if (commitment.fact is None) != (commitment.fulfilled_by is None):
            yield Fault(f"{place}.fulfilled_by", "Give both fact and fulfilled_by, or neither.")
        if commitment.yearly and (commitment.fact or "").startswith(("role.", "role_")):
            yield Fault(f"{place}.yearly", "A role fulfils it while it is held. Remove it.")


def _templates(programme: Programme) -> Iterator[Fault]:
    if programme.annual_plan is None and any(template.months for template in programme.templates):
        message = (
            'Is missing. Begin the file with a title, such as annual_plan = "Plan for {year}".'
        )
        yield Fault("annual_plan", message, TEMPLATES_FILE)
    titles = set()
    for number, template in enumerate(programme.templates, 1):
        key = f"templates[{number}]"
        if template.kind not in programme.activity_kinds:
            message = unknown("activity kind", template.kind, programme.activity_kinds)
            yield Fault(f"{key}.kind", message, TEMPLATES_FILE)
        elif template.members_may_host and not programme.activity_kinds[template.kind].is_hostable:
            message = "Members can host only open, local kinds of activity. Remove the line."
            yield Fault(f"{key}.members_may_host", message, TEMPLATES_FILE)
        if any(last < first for first, last in template.months):
            message = "Ends before it begins. Write [[2, 5]] for February to May."
            yield Fault(f"{key}.months", message, TEMPLATES_FILE)
        if template.title[programme.language] in titles:
            yield Fault(f"{key}.title", "Is used twice. Give each its own.", TEMPLATES_FILE)
        titles.add(template.title[programme.language])
        yield from _too_long(TEMPLATES_FILE, f"{key}.title", template.title, MAX_TITLE_LENGTH)
        limit = MAX_MATERIAL_LENGTH // len(programme.languages)
        yield from _too_long(TEMPLATES_FILE, f"{key}.material", template.material, limit)


def _guides(programme: Programme) -> Iterator[Fault]:
    subjects = [*programme.roles, *GUIDED_TASKS, *CAMPAIGN_METHODS]
    for key, guide in programme.guides.items():
        if key not in subjects:
            message = unknown("role, task or campaign method", key, subjects)
            yield Fault(f"guides.{key}", message, GUIDES_FILE)
        yield from _too_long(GUIDES_FILE, f"guides.{key}.title", guide.title, MAX_TITLE_LENGTH)
        yield from _too_long(GUIDES_FILE, f"guides.{key}.text", guide.text, MAX_TEXT_LENGTH)


def _courses(programme: Programme) -> Iterator[Fault]:
    for key, course in programme.courses.items():
        if course.kind not in programme.course_kinds:
            message = unknown("course kind", course.kind, programme.course_kinds)
            yield Fault(f"courses.{key}.kind", message, COURSES_FILE)
        yield from _too_long(COURSES_FILE, f"courses.{key}.title", course.title, MAX_TITLE_LENGTH)
    introduction = programme.introduction
    obligation = f"obligations.{INTRODUCTION}"
    has_course = introduction is not None
    has_obligation = INTRODUCTION in programme.obligations
    if has_course != has_obligation:
        remedy = f"Remove it, or add {obligation} to programme.toml."
        if introduction is None:
            remedy = f"Is missing. Add it with a title and a text, or remove {obligation}."
        yield Fault("introduction", remedy, COURSES_FILE)
    if introduction is not None:
        title = introduction.title
        text = introduction.text
        yield from _too_long(COURSES_FILE, "introduction.title", title, MAX_TITLE_LENGTH)
        yield from _too_long(COURSES_FILE, "introduction.text", text, MAX_TEXT_LENGTH)


def _privacy(programme: Programme) -> Iterator[Fault]:
    for language, text in programme.privacy_notice.items():
        if message := find_notice_fault(text):
            yield Fault(f"privacy_notice.{language}", message, PRIVACY_FILE)
    yield from _too_long(
        PRIVACY_FILE, "privacy_notice", programme.privacy_notice, MAX_NOTICE_LENGTH
    )


def find_notice_fault(text: str) -> str | None:
    """Return what is wrong with the placeholders in a privacy notice, or None.

    The retention periods must be a placeholder, because typed periods would become untrue when the
    programme or a new release changes them.
    """
    if "{retention_periods}" not in text:
        return "Lacks {retention_periods}. Add it on a line of its own."
    if re.search(r"[{}]", re.sub(r"\{(retention_periods|minimum_age)\}", "", text)):
        return "Has an unknown placeholder. Use only {retention_periods} and {minimum_age}."
    return None


def _too_long(file: str, key: str, texts: Mapping[str, str], limit: int) -> Iterator[Fault]:
    if any(len(text) > limit for text in texts.values()):
        yield Fault(key, f"Is too long. Use at most {limit} characters.", file)
