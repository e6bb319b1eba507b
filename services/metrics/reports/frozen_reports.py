"""Frozen reports: immutable copies of an annual report."""

from dataclasses import asdict
from datetime import date, datetime
from hashlib import sha256
from uuid import UUID

import orjson
from sqlalchemy import String, Text, select
from sqlalchemy.orm import Mapped, Session, defer, mapped_column

from infra import clock
from infra.database import Base, Instant, insert_ignore
from infra.database.paging import Page, page
from infra.domain.tree import Tree
from infra.errors import Conflict, NotFound
from infra.security.caller import Caller
from infra.validation.schema import from_attributes
from services.metrics.goals import departures
from services.metrics.reports import schemas


class FrozenReport(Base):
    __tablename__ = "frozen_report"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), index=True)
    year: Mapped[int]
    first_year: Mapped[int]
    as_of: Mapped[date]
    frozen_by: Mapped[str] = mapped_column(Text)
    frozen_at: Mapped[datetime] = mapped_column(Instant)
    checksum: Mapped[str] = mapped_column(String(64))
    content: Mapped[str] = mapped_column(Text)


def find_frozen_report(
    session: Session, request: schemas.FrozenReportRequest, by: str
) -> FrozenReport | None:
    """Return the report with this id, if any. Raises Conflict if unit, years or author differ."""
    frozen_report = session.get(FrozenReport, request.id)
    replay = (request.unit, request.first_year or request.year, request.year, by)
    if (
        frozen_report
        and (
            frozen_report.unit,
            frozen_report.first_year,
            frozen_report.year,
            frozen_report.frozen_by,
        )
        != replay
    ):
        raise Conflict("id_in_use", "Another frozen report has this `id`. Use a new one.")
    return frozen_report


def get_frozen_report(session: Session, frozen_report_id: UUID) -> FrozenReport:
    frozen_report = session.get(FrozenReport, frozen_report_id)
    if frozen_report is None:
        raise NotFound(
            "There is no such frozen report. `GET /frozen-reports` lists those of a unit."
        )
    return frozen_report


def list_frozen_reports(
    session: Session, query: schemas.FrozenReportsQuery
) -> Page[schemas.FrozenReportSummary]:
    of_unit = (
        select(FrozenReport)
        .where(FrozenReport.unit == query.unit)
        .options(defer(FrozenReport.content))
    )
    rows = page(session, of_unit, (FrozenReport.frozen_at, FrozenReport.id), query)
    return Page(
        [from_attributes(schemas.FrozenReportSummary, row) for row in rows.items], rows.next
    )


def redact_frozen_report(
    frozen_report: FrozenReport, caller: Caller, tree: Tree
) -> schemas.FrozenReportResponse:
    """Remove what the caller may not read from a frozen report, and recompute its checksum.

    With the original checksum, the caller could find the removed values by brute force.
    """
    path = tree.path(frozen_report.unit)
    if departures.may_read(caller, departures.COUNTER, path):
        return from_attributes(schemas.FrozenReportResponse, frozen_report)
    content = orjson.loads(frozen_report.content)
    for name in ("goals", "earlier_goals"):
        content[name] = [g for g in content[name] if departures.may_read(caller, g["counts"], path)]
    # The lessons also reveal departures, and name templates that the unit has not shared.
    content["lessons"] = None
    body = orjson.dumps(content, option=orjson.OPT_SORT_KEYS)
    return from_attributes(
        schemas.FrozenReportResponse,
        frozen_report,
        checksum=sha256(body).hexdigest(),
        content=body.decode(),
    )


def store_frozen_report(
    session: Session, request: schemas.FrozenReportRequest, report: schemas.AnnualReport, by: str
) -> tuple[FrozenReport, bool]:
    """Store a frozen report. Return the stored row, and whether it is new."""
    body = orjson.dumps(asdict(report), option=orjson.OPT_SORT_KEYS)
    frozen_report = FrozenReport(
        id=request.id,
        unit=request.unit,
        year=request.year,
        first_year=report.first_year,
        as_of=report.as_of,
        frozen_by=by,
        frozen_at=clock.now(),
        checksum=sha256(body).hexdigest(),
        content=body.decode(),
    )
    new = insert_ignore(session, FrozenReport, [frozen_report], "id")
    return find_frozen_report(session, request, by) or frozen_report, bool(new)
