"""Snapshots: immutable copies of a follow-up report."""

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
from infra.errors import Conflict, NotFound
from infra.domain.tree import Tree
from infra.security.caller import Caller
from infra.validation.schema import from_attributes
from services.metrics.goals import leavers
from services.metrics.reports import schemas


class Snapshot(Base):
    __tablename__ = "snapshot"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), index=True)
    year: Mapped[int]
    first_year: Mapped[int]
    as_of: Mapped[date]
    taken_by: Mapped[str] = mapped_column(Text)
    taken_at: Mapped[datetime] = mapped_column(Instant)
    checksum: Mapped[str] = mapped_column(String(64))
    content: Mapped[str] = mapped_column(Text)


def find_snapshot(session: Session, request: schemas.SnapshotRequest, by: str) -> Snapshot | None:
    """Return the snapshot with the requested id. Raises Conflict unless this is a replay."""
    snapshot = session.get(Snapshot, request.id)
    replay = (request.unit, request.first_year or request.year, request.year, by)
    if (
        snapshot
        and (snapshot.unit, snapshot.first_year, snapshot.year, snapshot.taken_by) != replay
    ):
        raise Conflict("id_in_use", "Another snapshot has this `id`. Use a new one.")
    return snapshot


def get_snapshot(session: Session, snapshot_id: UUID) -> Snapshot:
    snapshot = session.get(Snapshot, snapshot_id)
    if snapshot is None:
        raise NotFound("There is no such snapshot. `GET /snapshots` lists those of a unit.")
    return snapshot


def list_snapshots(
    session: Session, query: schemas.SnapshotsQuery
) -> Page[schemas.SnapshotSummary]:
    of_unit = select(Snapshot).where(Snapshot.unit == query.unit).options(defer(Snapshot.content))
    rows = page(session, of_unit, (Snapshot.taken_at, Snapshot.id), query)
    return Page([from_attributes(schemas.SnapshotSummary, row) for row in rows.items], rows.next)


def redact_snapshot(snapshot: Snapshot, caller: Caller, tree: Tree) -> schemas.SnapshotResponse:
    """Remove what the caller may not read, and recompute the checksum.

    With the checksum of the full snapshot, the caller could find the removed values by brute force.
    """
    path = tree.path(snapshot.unit)
    if leavers.may_read(caller, leavers.COUNTER, path):
        return from_attributes(schemas.SnapshotResponse, snapshot)
    content = orjson.loads(snapshot.content)
    for name in ("goals", "earlier_goals"):
        content[name] = [g for g in content[name] if leavers.may_read(caller, g["counts"], path)]
    # The lessons tell of leavers too, and name templates that the unit has not shared.
    content["lessons"] = None
    body = orjson.dumps(content, option=orjson.OPT_SORT_KEYS)
    return from_attributes(
        schemas.SnapshotResponse, snapshot, checksum=sha256(body).hexdigest(), content=body.decode()
    )


def store_snapshot(
    session: Session, request: schemas.SnapshotRequest, report: schemas.Report, by: str
) -> tuple[Snapshot, bool]:
    """Return the stored snapshot, and whether it is new."""
    body = orjson.dumps(asdict(report), option=orjson.OPT_SORT_KEYS)
    snapshot = Snapshot(
        id=request.id,
        unit=request.unit,
        year=request.year,
        first_year=report.first_year,
        as_of=report.as_of,
        taken_by=by,
        taken_at=clock.now(),
        checksum=sha256(body).hexdigest(),
        content=body.decode(),
    )
    new = insert_ignore(session, Snapshot, [snapshot], "id")
    return find_snapshot(session, request, by) or snapshot, bool(new)
