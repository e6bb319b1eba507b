"""The kinds of training that a join entitles to, and their deadlines."""

from datetime import date

from infra.clock import add_months

INTRODUCTION = "digital_introduction"
EDUCATION = "member_education"
LEADERS = "leader_education"

INTRODUCTION_MONTHS = 1
EDUCATION_MONTHS = 6


def deadlines_of_join(joined_on: date, *, imported: bool, known_on: date) -> dict[str, date]:
    """The kinds of training that a join opens, each with its deadline.

    An imported member is new, and owed the introduction, if they joined within six months before
    `known_on`, when the join became known. A period that was over by then starts on that day.
    """
    months = {INTRODUCTION: INTRODUCTION_MONTHS, EDUCATION: EDUCATION_MONTHS}
    deadlines = {kind: add_months(joined_on, count) for kind, count in months.items()}
    if not imported:
        return deadlines
    if deadlines[EDUCATION] < known_on:
        del deadlines[INTRODUCTION]
    return {
        kind: due_on if due_on >= known_on else add_months(known_on, months[kind])
        for kind, due_on in deadlines.items()
    }
