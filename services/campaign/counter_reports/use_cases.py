"""Logs and voids counter reports. Each change is committed together with its event."""

from collections.abc import Collection, Sequence
from functools import partial
from uuid import UUID

from sqlalchemy import update
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import insert_ignore
from infra.database.idempotent_create import CreateResult, create_all, matches_request
from infra.database.queries import rows_by_id
from infra.domain.date_checks import check_not_future
from infra.events import outbox
from infra.localisation import clock
from infra.observability import record_log
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.counter_reports import log_records
from services.campaign.counter_reports.events import CounterReportLogged, CounterReportVoided
from services.campaign.counter_reports.models import CounterReport
from services.campaign.counter_reports.schemas import CounterReportRequest
from services.campaign.member_merges import lock_merges, resolve_member_ids


def log_reports(
    session: Session,
    tree: Tree,
    requests: Sequence[CounterReportRequest],
    officer_id: UUID | None = None,
) -> list[CreateResult[CounterReport]]:
    """Store the reports that are valid and new, and return an outcome for each request."""
    outcomes = create_all(
        requests,
        check=partial(_check, tree),
        insert=partial(_insert, session, officer_id),
        stored=partial(rows_by_id, session, CounterReport),
        is_replay=matches_request,
    )
    record_log.note(
        log_records.of_stored(outcome.value, "repeated")
        for outcome in outcomes
        if outcome.value is not None and not outcome.created
    )
    return outcomes


def _check(tree: Tree, request: CounterReportRequest) -> None:
    if request.counter not in PROGRAMME.counters:
        keys = ", ".join(PROGRAMME.counters)
        remedy = f"Use one of: {keys}." if keys else "Declare it in programme.toml, and restart."
        raise invalid("counter", f"The programme has no such counter of its own. {remedy}")
    check_not_future("day", request.day)
    tree.check_active_on(request.unit, request.day)


def _insert(
    session: Session, officer_id: UUID | None, requests: list[CounterReportRequest]
) -> dict[UUID, CounterReport]:
    """Store and publish the reports whose ids are new, and return those by id."""
    if officer_id is not None:
        # The officer may have been erased a moment ago, and must then not be named again.
        lock_merges(session)
        officer_id = resolve_member_ids(session, [officer_id])[officer_id]
    now = clock.now()
    rows = [
        CounterReport(**vars(request), entered_by=officer_id, logged_at=now) for request in requests
    ]
    new_ids = insert_ignore(session, CounterReport, rows)
    new_rows = [row for row in rows if row.id in new_ids]
    events = [from_attributes(CounterReportLogged, row, report_id=row.id) for row in new_rows]
    outbox.append(session, *events)
    return {row.id: row for row in new_rows}


def void_report(session: Session, report: CounterReport) -> None:
    """Stop counting a report, which the caller has locked. A repetition changes nothing."""
    if report.voided_at is None:
        report.voided_at = clock.now()
        outbox.append(session, from_attributes(CounterReportVoided, report, report_id=report.id))


def erase_reporters(session: Session, member_ids: Collection[UUID]) -> None:
    """Forget that these members entered their reports. The reports still count."""
    own_reports = update(CounterReport).where(CounterReport.entered_by.in_(member_ids))
    session.execute(own_reports.values(entered_by=None))
