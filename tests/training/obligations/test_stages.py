"""Who waits for an offer, who has had one, and who took part."""

from datetime import date
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from services.training.completions.voiding import void_completion
from services.training.courses.models import Course
from services.training.obligations.queries import list_obligations
from services.training.obligations.schemas import ObligationsQuery, SummaryResponse
from services.training.obligations.summaries import summarise
from tests.training.factories import (
    EDUCATION,
    NOW,
    deliver,
    join,
    left,
    offer_training,
    people,
    plan_day,
    published,
    record_completion,
)

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

DAY = date(2023, 5, 20)


def test_member_moves_from_owed_to_offered_to_took_part(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    def listed(stage: str) -> set[UUID]:
        query = ObligationsQuery(unit="1280", kind=EDUCATION, stage=stage)
        return {obligation.member_id for obligation in list_obligations(session, tree, query).items}

    def summary() -> SummaryResponse:
        return summarise(session, tree, ObligationsQuery(unit="SE", kind=EDUCATION))

    waiting, offered, done, gone = people(4)
    join(session, waiting, offered, done, gone)
    for member_id in (offered, done, gone):
        offer_training(session, DAY, member_id=member_id)
    deliver(session, [left(NOW.date(), gone)])
    held = plan_day(session, tree, basic_course, DAY)
    completion = record_completion(session, held, done, DAY).value
    assert listed("owed") == {waiting}
    assert listed("offered") == {offered}
    assert summary().offered == 1
    assert summary().took_part == 1

    void_completion(session, lambda _: True, completion.id)
    assert listed("offered") == {offered, done}
    assert summary().offered == 2
    assert summary().took_part == 0
    name, data = published(session)[-1]
    assert name == "obligation_met"
    assert data.get("completed_on") is None
