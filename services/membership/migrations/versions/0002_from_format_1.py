"""Brings membership's data from format 1 to format 2, and leaves format 2 as it is.

Format 2 stores some facts that format 1 worked out when it needed them, or did without. This
migration works them out once. It needs the data key if there is an import, or a merge that can
still be undone, because their encrypted details differ too.
"""

import json
from base64 import b64decode, b64encode
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from itertools import takewhile
from typing import Any
from uuid import UUID, uuid5

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import (
    INSTANT,
    day_of,
    decrypt,
    encrypt,
    has_column,
    rename_column,
)

revision = "from_format_1"
down_revision = "initial"

NOTHING_PAID = date.min.isoformat()
PIECE_BYTES = 75_000

members = sa.table(
    "member",
    sa.column("id", sa.Uuid),
    sa.column("joined_on", sa.Date),
    sa.column("merged_into", sa.Uuid),
    sa.column("renamed_on", sa.Date),
    sa.column("own_paid_until", sa.Date),
    sa.column("fee_lowered_from", sa.Date),
)
past_memberships = sa.table(
    "past_membership",
    sa.column("member_id", sa.Uuid),
    sa.column("number"),
    sa.column("unit"),
    sa.column("left_unit"),
    sa.column("joined_on", sa.Date),
    sa.column("left_on", sa.Date),
    sa.column("later_transfers", sa.JSON),
)
transfers = sa.table(
    "transfer",
    sa.column("id"),
    sa.column("member_id", sa.Uuid),
    sa.column("from_unit"),
    sa.column("to_unit"),
    sa.column("on", sa.Date),
    sa.column("past_number"),
)
merges = sa.table(
    "merge_details",
    sa.column("id", sa.Uuid),
    sa.column("into_id", sa.Uuid),
    sa.column("merged_on", sa.Date),
    sa.column("details", sa.LargeBinary),
)
sign_in_changes = sa.table(
    "sign_in_change", sa.column("member_id", sa.Uuid), sa.column("cause"), sa.column("at", INSTANT)
)
changes = sa.table(
    "change_entry", sa.column("record"), sa.column("effect"), sa.column("at", INSTANT)
)
erased = sa.table(
    "erased_index",
    sa.column("unit"),
    sa.column("identified_by"),
    sa.column("was_pseudonymised", sa.Boolean),
)
imports = sa.table("member_import", sa.column("id", sa.Uuid), sa.column("details", sa.LargeBinary))
pieces = sa.table(
    "import_piece",
    sa.column("id", sa.Uuid),
    sa.column("import_id", sa.Uuid),
    sa.column("start"),
    sa.column("content", sa.LargeBinary),
)


def upgrade() -> None:
    if not has_column("member", "own_paid_until"):
        return
    rename_column("member", "revision", "event_revision")
    rename_column("member", "once_paid_until", "fee_lowered_from")
    rename_column("held_role", "ended_by_departure", "departure_or_merge_on")
    rename_column("mentorship", "ended_by_departure", "departure_or_merge_on")
    rename_column("member_import", "is_file_erased", "is_file_marked_for_deletion")
    _rename_address_changes()

    op.add_column("transfer", sa.Column("past_number", sa.Integer))
    rejoined = op.get_bind().scalars(sa.select(past_memberships.c.member_id).distinct())
    for member_id in rejoined.all():
        _assign_transfers(member_id)
    op.drop_column("past_membership", "later_transfers")

    merged_at = _read_merge_times()
    snapshots = _rewrite_merges(merged_at)
    op.drop_column("member", "own_paid_until")
    op.add_column("member", sa.Column("renamed_on", sa.Date))
    _date_renamings(merged_at, snapshots)

    _move_erased_indexes()
    _rewrite_imports()


def _rename_address_changes() -> None:
    # A renamed table would keep its constraints' old names on PostgreSQL.
    op.create_table(
        "sign_in_change",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, sa.ForeignKey("member.id")),
        sa.Column("at", INSTANT, nullable=False),
        sa.Column("who", sa.Text),
        sa.Column("appoints_in", sa.String(64)),
        sa.Column("cause", sa.String(20), nullable=False),
        sa.Column("former", sa.LargeBinary),
    )
    op.execute(
        "INSERT INTO sign_in_change "
        "SELECT id, member_id, at, who, appoints_in, cause, former FROM address_change"
    )
    op.drop_table("address_change")
    op.create_index("sign_in_change_by_member", "sign_in_change", ["member_id", "at"])


def _assign_transfers(member_id: UUID) -> None:
    """Give each transfer of a member who has rejoined the number of its past membership.

    Format 1 told by the dates. It kept the transfers that are dated after a departure apart, in
    `later_transfers`. All are stored anew, because their ids order the transfers of one day.
    """
    connection = op.get_bind()
    query = sa.select(past_memberships).filter_by(member_id=member_id).order_by("number")
    pasts = connection.execute(query).all()
    latest_start = connection.scalar(sa.select(members.c.joined_on).filter_by(id=member_id))
    next_starts = [*(past.joined_on for past in pasts[1:]), latest_start]
    stored = sa.select(transfers.c.from_unit, transfers.c.to_unit, transfers.c.on)
    stored = stored.filter_by(member_id=member_id).order_by(transfers.c.on, transfers.c.id)
    remaining = [row._asdict() for row in connection.execute(stored)]

    rows = []
    for past, next_start in zip(pasts, next_starts, strict=True):
        count = _count_own_transfers(past, next_start, remaining)
        later = [move | {"on": date.fromisoformat(move["on"])} for move in past.later_transfers]
        rows += [move | {"past_number": past.number} for move in (*remaining[:count], *later)]
        remaining = remaining[count:]
    rows += [move | {"past_number": None} for move in remaining]
    connection.execute(transfers.delete().filter_by(member_id=member_id))
    for row in rows:
        connection.execute(transfers.insert().values(member_id=member_id, **row))


def _count_own_transfers(past: Any, next_start: Any, moves: Sequence[Mapping[str, Any]]) -> int:
    """Count the first of the `moves` that belong to a past membership.

    Dates cannot always decide. For example, on 5 May Eva moves from A to B, leaves, rejoins in B
    and moves on to C. Her past membership ended in B, so only the first move belongs to it.
    """
    until_leaving = list(takewhile(lambda move: move["on"] <= past.left_on, moves))
    if next_start > past.left_on:
        return len(until_leaving)
    route = [past.unit]
    for move in until_leaving:
        if move["from_unit"] != route[-1]:
            break
        route.append(move["to_unit"])
    arrivals = [count for count, unit in enumerate(route) if unit == past.left_unit]
    before_last_day = len([move for move in until_leaving if move["on"] < past.left_on])
    return max(before_last_day, max(arrivals, default=len(until_leaving)))


def _read_merge_times() -> dict[UUID, datetime]:
    """Return when each duplicate was merged, earliest first."""
    last_merge_at = sa.func.max(sign_in_changes.c.at)  # It may have been a target before.
    query = (
        sa.select(members.c.id, last_merge_at)
        .join_from(members, sign_in_changes, sign_in_changes.c.member_id == members.c.id)
        .where(members.c.merged_into.is_not(None), sign_in_changes.c.cause == "merge")
        .group_by(members.c.id)
        .order_by(last_merge_at)
    )
    return dict(op.get_bind().execute(query).all())


def _rewrite_merges(merged_at: Mapping[UUID, datetime]) -> dict[UUID, Any]:
    """Number the merges that can be undone, and return their new snapshots by duplicate."""
    connection = op.get_bind()
    rows = connection.execute(sa.select(merges)).all()
    old_snapshots = {row.id: decrypt(row.details) for row in rows}
    # SQLite cannot add a required column without leaving it a default.
    op.drop_table("merge_details")
    table = op.create_table(
        "merge_details",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("into_id", sa.Uuid, nullable=False),
        sa.Column("merged_on", sa.Date, nullable=False),
        sa.Column("number", sa.Integer, nullable=False),
        sa.Column("details", sa.LargeBinary, nullable=False),
    )
    op.create_index("ix_merge_details_into_id", "merge_details", ["into_id"])

    snapshots = {}
    numbers = Counter[UUID]()
    ranks = {duplicate_id: rank for rank, duplicate_id in enumerate(merged_at)}
    for row in sorted(rows, key=lambda row: (row.merged_on, ranks.get(row.id, 0))):
        snapshots[row.id] = _new_snapshot(row, old_snapshots)
        numbers[row.into_id] += 1
        facts = {"number": numbers[row.into_id], "details": encrypt(snapshots[row.id])}
        connection.execute(table.insert().values(row._asdict() | facts))
    return snapshots


def _new_snapshot(merge: Any, old_snapshots: Mapping[UUID, Any]) -> dict[str, Any]:
    """Return a merge's snapshot, with the two dates that format 1 kept in the target's row.

    `own_paid_until` is what the target has paid itself, also since the merge, so an undo must leave
    it that. An undo gave both members the target's `fee_lowered_from`.
    """
    connection = op.get_bind()
    query = sa.select(members.c.merged_into, members.c.own_paid_until, members.c.fee_lowered_from)
    target = connection.execute(query.filter_by(id=merge.into_id)).one()
    own_paid_until = str(target.own_paid_until or NOTHING_PAID)
    if merge.into_id in old_snapshots:  # The target has been merged too, which emptied its row.
        own_paid_until = old_snapshots[merge.into_id]["member_own_paid_until"] or NOTHING_PAID
    while target.merged_into:
        target = connection.execute(query.filter_by(id=target.merged_into)).one()
    lowered = {"fee_lowered_from": target.fee_lowered_from}

    old = old_snapshots[merge.id]
    target_columns = old["target"]["columns"] | lowered
    if own_paid_until > (target_columns["paid_until"] or NOTHING_PAID):
        target_columns["paid_until"] = own_paid_until
    return {
        "moved_ids": old["moved_ids"],
        "rejoined_after": old["rejoined_after"],
        "duplicate": old["member"] | {"columns": old["member"]["columns"] | lowered},
        "target": old["target"] | {"columns": target_columns},
        "duplicate_consent": old["member_consent"],
        "target_consent": old["target_consent"],
    }


def _date_renamings(merged_at: Mapping[UUID, datetime], snapshots: Mapping[UUID, Any]) -> None:
    """Store the day of each member's latest change of name, from the change log and the merges.

    The day hides a new name from the units that the member had left. A merge is a change of name
    for the duplicate, unless its snapshot shows that both had the same name.
    """
    connection = op.get_bind()
    days: defaultdict[UUID, list[date]] = defaultdict(list)
    renamings = sa.select(changes.c.record, changes.c.at).filter_by(effect="member_renamed")
    for member_id, at in connection.execute(renamings):
        days[UUID(member_id)].append(day_of(at))
    for duplicate_id, at in merged_at.items():
        if duplicate_id in days or not _had_same_name(snapshots.get(duplicate_id)):
            into_id = sa.select(members.c.merged_into).filter_by(id=duplicate_id)
            days[connection.scalars(into_id).one()].append(day_of(at))
    for member_id, own_days in days.items():
        connection.execute(
            members.update().filter_by(id=member_id).values(renamed_on=max(own_days))
        )


def _had_same_name(snapshot: Any) -> bool:
    if snapshot is None:
        return False
    return bool(snapshot["duplicate"]["personal"]["name"] == snapshot["target"]["personal"]["name"])


def _move_erased_indexes() -> None:
    """Move the hashes that keep erased people out of imports to the units that format 2 uses.

    A pseudonymised person's belong to the branch, since a club would reveal where they live or
    work. A merged unit's belong to its successor, whose officers have got its old files.
    """
    connection = op.get_bind()
    units = {row.code: row for row in connection.execute(sa.text("SELECT * FROM unit"))}
    versions = connection.execute(sa.text("SELECT * FROM unit_version ORDER BY version"))
    latest_merges = {row.unit: row.merged_into for row in versions}

    keys = sa.select(erased.c.unit, erased.c.was_pseudonymised).distinct()
    for code, was_pseudonymised in connection.execute(keys).all():
        unit = (_branch_of(units, code) or code) if was_pseudonymised else code
        while successor := latest_merges.get(unit):
            unit = successor
        rows = erased.update().filter_by(unit=code, was_pseudonymised=was_pseudonymised)
        connection.execute(rows.values(unit=unit))
    connection.execute(erased.update().filter_by(was_pseudonymised=True).values(identified_by=None))


def _branch_of(units: Mapping[str, Any], code: str | None) -> str | None:
    while code and units[code].kind != "branch":
        code = units[code].parent
    return code


def _rewrite_imports() -> None:
    connection = op.get_bind()
    for import_id in connection.scalars(sa.select(imports.c.id)).all():
        stored = connection.scalars(sa.select(imports.c.details).filter_by(id=import_id)).one()
        details = decrypt(stored)
        if details.get("is_screened"):
            _rewrite_screened_copy(import_id)
        # Format 1 refused a file if a row about protection could be either a person or the header.
        if (details.get("problem") or {}).get("kind") == "protected":
            details["problem"]["kind"] = "header"
            own = imports.update().filter_by(id=import_id)
            connection.execute(own.values(details=encrypt(details)))
    # The job that deletes leftovers then also deletes the answers that quote a deleted file.
    op.execute("UPDATE member_import SET has_leftovers = TRUE")


def _rewrite_screened_copy(import_id: UUID) -> None:
    """Complete the JSON that replaced an uploaded file which had people with protected details."""
    connection = op.get_bind()
    query = sa.select(pieces.c.content).filter_by(import_id=import_id).order_by(pieces.c.start)
    stored = b"".join(b64decode(decrypt(piece)["base64"]) for piece in connection.scalars(query))
    if not stored:
        return
    copy = json.loads(stored)
    copy["similar_rows"] = []
    for sheet in copy["sheets"]:
        sheet["comments"] = []
    content = json.dumps(copy).encode()
    connection.execute(pieces.delete().filter_by(import_id=import_id))
    for start in range(0, len(content), PIECE_BYTES):
        piece = encrypt({"base64": b64encode(content[start : start + PIECE_BYTES]).decode()})
        connection.execute(
            pieces.insert().values(
                id=uuid5(import_id, str(start)), import_id=import_id, start=start, content=piece
            )
        )
