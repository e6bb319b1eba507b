"""The kinds of training that a new member is owed, and their deadlines."""

from datetime import date

from infra.clock import add_months

INTRODUCTION = "digital_introduction"
EDUCATION = "member_education"
LEADERS = "leader_education"

INTRODUCTION_MONTHS = 1
EDUCATION_MONTHS = 6


def deadlines_of_join(joined_on: date, *, imported: bool, known_on: date) -> dict[str, date]:
    """Return the deadline for each kind of training that a joining member is owed.

    `known_on` is the day the join was recorded. An imported member is owed the introduction only if
    they joined within six months before that day. If an imported member's deadline had already
    passed, its period restarts on `known_on`.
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
