"""Which answers count as a refused write of a connection."""

import pytest

from infra.core.errors import Unavailable, invalid
from infra.observability import route_outcomes
from infra.security.context import Context, use_context
from infra.security.scopes import STABLE_ONLY
from infra.transport.api.declaration import Route
from infra.validation.batch_results import BatchResponse, Result

REJECTED = Result(index=0, id=None, status="rejected", type="unknown_unit")
CREATED = Result(index=1, id=None, status="created")
WRONG_DATE = invalid("on", "Not a date.")


def note(*answers, writes=True, scopes=(STABLE_ONLY,)):
    """Return the number of refusals in a row, and the error of the latest."""
    route = Route("POST", "/things", scope="things:write", writes=writes)
    with use_context(Context("0a1b", service="things", caller="website", scopes=scopes)):
        for answer in answers:
            route.note_answer(answer)
    failure = route_outcomes.of("things").collect().failures.get("connection website")
    return (failure.in_a_row, failure.error) if failure and failure.in_a_row else None


def batch(*results):
    rejected = results.count(REJECTED)
    return BatchResponse(
        results=results, created=len(results) - rejected, exists=0, rejected=rejected
    )


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        (WRONG_DATE, (2, "`invalid` from POST /things")),
        (batch(REJECTED), (2, "`unknown_unit` from POST /things")),
        (Unavailable(""), (1, "`invalid` from POST /things")),
        (batch(REJECTED, CREATED), None),
        (object(), None),
    ],
)
def test_answer_continues_or_ends_the_refusals(answer, expected):
    assert note(WRONG_DATE, answer) == expected


def test_reads_and_other_callers_do_not_count():
    assert note(WRONG_DATE, writes=False) is None
    assert note(WRONG_DATE, scopes=()) is None
