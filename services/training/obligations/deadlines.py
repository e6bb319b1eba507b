"""The kinds of training that a new member must be offered, and their deadlines."""

from datetime import date

from infra.localisation.clock import add_months
from infra.programme.current import PROGRAMME

INTRODUCTION = "digital_introduction"
EDUCATION = "member_education"
LEADERS = "leader_education"

MONTHS = {
    kind: obligation.within_months
    for kind, obligation in PROGRAMME.obligations.items()
    if obligation.within_months is not None and kind != LEADERS
}
"""The months within which a new member must be offered each kind of training."""

NEW_MEMBER_MONTHS = 6


def deadlines_of_new_membership(
    joined_on: date, *, imported: bool, known_on: date
) -> dict[str, date]:
    """Return the deadline for each kind of training that a new member must be offered.

    Deadlines count from the day the member joined. If an imported member's deadline has already
    passed, it counts from `known_on` instead, which is the day the membership was recorded.

    An imported member who joined more than six months before `known_on` gets no deadlines, because
    nobody knows what training they have already been offered.
    """
    deadlines = {kind: add_months(joined_on, count) for kind, count in MONTHS.items()}
    if not imported:
        return deadlines
    if add_months(joined_on, NEW_MEMBER_MONTHS) < known_on:
        return {}
    return {
        kind: due_on if due_on >= known_on else add_months(known_on, MONTHS[kind])
        for kind, due_on in deadlines.items()
    }
