"""Compares the respondents of a consultation with those of earlier consultations.

This protects against differencing attacks. If nearly the same members answer twice, subtracting the
two results can reveal how the remaining few answered.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session, aliased

from infra.chunks import in_chunks
from infra.organisation.tree import ROOT
from services.campaign.consultations.models import Answer, Consultation
from services.campaign.members.known_members import LocallyRegisteredMember

Origin = tuple[str, bool]
"""An answer's unit, and whether the answer is independent (see `is_independent`)."""

ANSWERS_PER_PART = 200


def is_independent(answer: type[Answer] = Answer) -> ColumnElement[bool]:
    """Return the SQL condition that no unit-scoped token could have forged the answer.

    This is checked at query time, because the event that says who registered the member may arrive
    after the answer.
    """
    is_local = exists().where(LocallyRegisteredMember.member_id == answer.member_id)
    return answer.independent & ~is_local


def count_others(session: Session, consultation: Consultation) -> Mapping[Origin, int]:
    """Count the members who answered either this consultation or an earlier one, not both.

    The result is the lowest such count across all earlier consultations with results. Each unit is
    counted separately, because a caller could add up the results of units that were consulted
    separately.

    A member who changed units between the two consultations counts as having answered both.
    """
    answered_both = _count_answered_both(session, consultation)
    answered = _count_answers(session, [consultation.id, *answered_both])
    others = dict(answered[consultation.id])
    for earlier, both in answered_both.items():
        for origin, count in answered[consultation.id].items():
            only_one = count + answered[earlier][origin] - both[origin]
            others[origin] = min(others[origin], only_one)
    return others


def _count_answered_both(
    session: Session, consultation: Consultation
) -> dict[UUID, Counter[Origin]]:
    """Count the answers of members who answered both this and an earlier consultation.

    The counts are grouped by earlier consultation, and include both answers of each member.
    """
    earlier_answer = aliased(Answer)
    columns = (earlier_answer.consultation_id, Answer.unit, earlier_answer.unit)
    independents = [func.count().filter(is_independent(each)) for each in (Answer, earlier_answer)]
    query = (
        select(*columns, func.count(), *independents)
        .join(earlier_answer, earlier_answer.member_id == Answer.member_id)
        .where(earlier_answer.consultation_id != consultation.id)
        .group_by(*columns)
    )
    both: dict[UUID, Counter[Origin]] = defaultdict(Counter)
    answers = select(Answer.id).where(Answer.consultation_id == consultation.id)
    # Sorting by unit keeps the number of groups per chunk small. The query runs on the connection,
    # which converts rows one at a time.
    answer_ids = session.connection().scalars(answers.order_by(Answer.unit))
    for ids in in_chunks(answer_ids, ANSWERS_PER_PART):
        for earlier, *units, count, now, before in session.execute(query.where(Answer.id.in_(ids))):
            for unit, independent in zip(units, (now, before), strict=True):
                both[earlier][unit, True] += independent
                both[earlier][unit, False] += count - independent
    return {earlier: both[earlier] for earlier in _with_results(session, both)}


def _with_results(session: Session, consultation_ids: Collection[UUID]) -> list[UUID]:
    """Return the ids of the consultations that have published per-option counts."""
    query = select(Consultation.id, Consultation.results).where(
        Consultation.id.in_(consultation_ids), Consultation.results.is_not(None)
    )
    rows = session.execute(query)
    return [each for each, results in rows if results and any(results.get(ROOT, [])[1:])]


def _count_answers(
    session: Session, consultation_ids: Collection[UUID]
) -> dict[UUID, Counter[Origin]]:
    columns = (Answer.consultation_id, Answer.unit)
    query = select(*columns, func.count(), func.count().filter(is_independent()))
    counts: dict[UUID, Counter[Origin]] = defaultdict(Counter)
    for ids in in_chunks(consultation_ids, 1):
        for each, unit, count, independent in session.execute(
            query.where(Answer.consultation_id.in_(ids)).group_by(*columns)
        ):
            counts[each][unit, True] = independent
            counts[each][unit, False] = count - independent
    return counts
