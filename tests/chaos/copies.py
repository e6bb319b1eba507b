"""Compares what the services believe after a run with what the owners of the data still have."""

import re
from collections.abc import Iterator, Set
from functools import partial

from infra.config import SERVICES
from infra.events.inbox import BLOCK_POSITIONS
from tests.chaos.stage import Stage
from tests.samtal.in_process import operate
from tests.support.process import eventually

HELD_CONDITION = "started_on IS NOT NULL AND ended_on IS NULL"
ROLE_COPIES = {
    "access": ("role_id", "known_role", "role != 'elected_office'"),
    "campaign": ("role_id", "board_seat", "true"),
    "training": ("role_id", "elected_office", "(elected OR role = 'elected_office')"),
    "metrics": ("id", "counted_role", "true"),
}
"""Each service's id column and table of roles, and the condition for the roles that it copies."""

ERASED_IN_REGISTER = """
    WITH RECURSIVE erased AS (
        SELECT id FROM member WHERE status = 'erased'
        UNION SELECT member.id FROM member JOIN erased ON merged_into = erased.id
    ) SELECT id FROM erased"""
"""A duplicate is erased with the member that it was merged into, but keeps the status `merged`."""

ERASED = {
    "access": "SELECT member_id FROM erased_member",
    "mail": "SELECT member_id FROM erased_member",
    "campaign": "SELECT member_id FROM former_member WHERE into_id IS NULL",
    "training": "SELECT member_id FROM known_member WHERE is_erased",
}
REMEMBERED = {
    "access": "SELECT member_id FROM known_role",
    "campaign": "SELECT member_id FROM board_seat",
    "mail": "SELECT addressee_id FROM delivery",
}
"""The queries that must not return an erased member."""

EPOCH_ENDS = f"SELECT epoch, lead(since, 1, {2**53}) OVER (ORDER BY since) - 1 FROM feed_epoch"


def await_losses(stage: Stage) -> None:
    """Wait until each service has noticed the lost events that it has handled."""
    for name in SERVICES:
        for epoch in _lost_epochs(stage, name):
            query = f"SELECT count FROM event_loss WHERE epoch = '{epoch}'"
            eventually(partial(rows, stage, name, query), f"{name} notices its lost events")


def mistakes(stage: Stage) -> Iterator[str]:
    """Describe each wrong counter, role and erasure, and each missing or needless warning."""
    yield from wrong_counters(stage)
    # Metrics repairs itself, so it is never excused.
    misled = {name for name in SERVICES if name != "metrics" and _lost_epochs(stage, name)}
    doctor = operate(stage.running["metrics"], "doctor", "--all", ok=None).stdout
    handlers = " ".join(
        re.findall(r"^not ok .* already handled: (.*) \(found", doctor, re.MULTILINE)
    )
    warned = set(re.findall(r"\d+ in (\w+)", handlers))
    if warned != misled:
        yield f"{sorted(misled)} handled lost events, but the doctor names {sorted(warned)}"
    for name in SERVICES:
        yield from compare(stage, name, stage.lost_member_ids if name in misled else set())


def wrong_counters(stage: Stage) -> Iterator[str]:
    verified = operate(stage.running["metrics"], "verify", ok=None)
    if verified.returncode:
        yield f"samtal verify: {verified.stdout[:1000]}{verified.stderr}"


def compare(stage: Stage, name: str, excused: Set[str] = frozenset()) -> Iterator[str]:
    """Describe how a service's roles and erasures differ, apart from the `excused` members'."""
    if name in ROLE_COPIES:
        column, table, condition = ROLE_COPIES[name]
        held = rows(
            stage, "membership", f"SELECT id FROM held_role WHERE {HELD_CONDITION} AND {condition}"
        )
        copied = rows(
            stage, name, f"SELECT {column}, member_id FROM {table} WHERE {HELD_CONDITION}"
        )
        pairs = (row.split("|") for row in copied)
        if wrong := held ^ {role_id for role_id, member_id in pairs if member_id not in excused}:
            yield f"{name} and membership disagree about the roles {sorted(wrong)}"
    erased = rows(stage, "membership", ERASED_IN_REGISTER)
    if name in ERASED and (wrong := erased ^ (rows(stage, name, ERASED[name]) - excused)):
        yield f"{name} and membership disagree about the erasure of {sorted(wrong)}"
    if name in REMEMBERED and (wrong := erased & rows(stage, name, REMEMBERED[name])):
        yield f"{name} still has the erased members {sorted(wrong)}"


def _lost_epochs(stage: Stage, name: str) -> set[str]:
    """Return the epochs in which a service has handled an event that no feed has."""
    ends = {}
    lost = set()
    for source in SERVICES:
        for row in rows(stage, source, EPOCH_ENDS):
            epoch, end = row.split("|")
            ends[epoch] = int(end)
    for row in rows(stage, name, "SELECT epoch, block, encode(bits, 'hex') FROM processed_events"):
        epoch, block, bits = row.split("|")
        last_bit = int.from_bytes(bytes.fromhex(bits), "little").bit_length()
        if last_bit and int(block) * BLOCK_POSITIONS + last_bit > ends.get(epoch, 0):
            lost.add(epoch)
    return lost


def rows(stage: Stage, service: str, query: str) -> set[str]:
    """Return a query's rows, each with its values separated by `|`."""
    return set(stage.database.execute(query, database=service).splitlines())
