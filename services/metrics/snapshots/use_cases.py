"""Takes and reads snapshots."""

from hashlib import sha256

import orjson
from sqlalchemy.orm import Session

from infra import clock
from infra.chunks import in_chunks
from infra.database import insert_ignore
from infra.errors import Conflict, NotFound
from infra.organisation.tree import ROOT, Tree
from infra.security.caller import Caller
from infra.validation.schema import from_attributes
from services.metrics.goals import leavers
from services.metrics.goals.reader import GoalReader
from services.metrics.goals.schemas import GoalResponse
from services.metrics.snapshots import schemas
from services.metrics.snapshots.models import Snapshot

FROZEN_KINDS = ("party", "district", "branch")

UNITS_PER_PART = 40


def find_snapshot(session: Session, request: schemas.SnapshotRequest) -> Snapshot | None:
    """Return the unit's snapshot with the requested name, or None.

    Raises Conflict if that snapshot has a different year or date.
    """
    snapshot = session.get(Snapshot, (request.unit, request.name))
    if snapshot is not None and (snapshot.year, snapshot.as_of) != (request.year, request.as_of):
        raise Conflict("Another snapshot of the unit has this name. Choose another name.")
    return snapshot


def get_snapshot(session: Session, unit: str, name: str) -> Snapshot:
    snapshot = session.get(Snapshot, (unit, name)) if schemas.NAME.match(name) else None
    if snapshot is None:
        raise NotFound("The unit has no such snapshot. Check the name and `unit`.")
    return snapshot


def redact_snapshot(snapshot: Snapshot, caller: Caller, tree: Tree) -> schemas.SnapshotResponse:
    """Remove the goals that the caller may not read, and recompute the checksum.

    With the checksum of the full snapshot, the caller could find the removed values by brute force.
    """
    if leavers.may_read(caller, leavers.GOAL_KEY, [ROOT]):
        return from_attributes(schemas.SnapshotResponse, snapshot)
    content = orjson.loads(snapshot.content)
    for unit in content["units"]:
        path = tree.path(unit["unit"])
        unit["goals"] = [g for g in unit["goals"] if leavers.may_read(caller, g["key"], path)]
    body = orjson.dumps(content, option=orjson.OPT_SORT_KEYS)
    return from_attributes(
        schemas.SnapshotResponse, snapshot, checksum=sha256(body).hexdigest(), content=body.decode()
    )


def store_snapshot(
    session: Session, request: schemas.SnapshotRequest, content: schemas.FrozenResponse, by: str
) -> tuple[Snapshot, bool]:
    units = [orjson.Fragment(_sorted_json(unit)) for unit in content.units]
    body = orjson.dumps({**vars(content), "units": units}, option=orjson.OPT_SORT_KEYS)
    snapshot = Snapshot(
        name=request.name,
        unit=request.unit,
        year=request.year,
        as_of=request.as_of,
        taken_by=by,
        taken_at=clock.now(),
        checksum=sha256(body).hexdigest(),
        content=body.decode(),
    )
    new = insert_ignore(session, Snapshot, [snapshot], "name")
    return find_snapshot(session, request) or snapshot, bool(new)


def _sorted_json(unit: schemas.FrozenUnitResponse) -> bytes:
    # Round-trip through JSON, because orjson sorts only dict keys and `asdict` is slow.
    return orjson.dumps(orjson.loads(orjson.dumps(unit)), option=orjson.OPT_SORT_KEYS)


def freeze_goals(reader: GoalReader, unit: str) -> schemas.FrozenResponse:
    nodes = [reader.tree.check_known(code) for code in sorted(reader.tree.subtree(unit))]
    names = {n.code: n.name for n in nodes if n.kind in FROZEN_KINDS or n.code == unit}
    goals: dict[str, list[GoalResponse]] = {}
    for codes in in_chunks(names, UNITS_PER_PART):
        goals.update(reader.goals(codes))
    return schemas.FrozenResponse(
        unit=unit,
        year=reader.period.year,
        as_of=reader.period.as_of,
        units=[
            schemas.FrozenUnitResponse(unit=code, name=name, goals=goals[code])
            for code, name in names.items()
        ],
    )
