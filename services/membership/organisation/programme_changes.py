"""Updates the stored units to match the programme (the party's configuration files).

Only rows of `units.csv` that changed since the last run are applied, so that a restart does not
undo changes made in the browser.
"""

from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from sqlalchemy import JSON, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.faults import UNITS_FILE, Fault, ProgrammeError
from infra.programme.model import Programme
from infra.programme.model import Unit as ListedUnit
from infra.programme.tree import KINDS, Node, Tree
from infra.programme.vocabulary import LEADERSHIP
from services.membership.member_details.member import Member
from services.membership.organisation.commitments import (
    StoredCommitment,
    recheck_commitments,
    stored_commitments,
)
from services.membership.organisation.merges import merge_unit
from services.membership.organisation.units import (
    FIRST_DAY,
    close_unit,
    get_unit,
    insert_units,
    lock_tree,
    update_unit,
)
from services.membership.roles.models import HeldRole

UNIT_FIELDS = ("name", "parent", "population")
START_AGAIN = "or start an empty installation, with another SAMTAL_HOME or new databases."


class AppliedProgramme(Base):
    """A snapshot of the last applied programme, in one row, used to detect later changes to it."""

    __tablename__ = "applied_programme"

    id: Mapped[int] = mapped_column(primary_key=True)
    units: Mapped[dict[str, dict[str, Any]]] = mapped_column(JSON)
    """The rows of `units.csv`, by code."""
    roles: Mapped[dict[str, list[str]]] = mapped_column(JSON)
    """The responsibilities of each role."""
    country: Mapped[dict[str, Any]] = mapped_column(JSON)
    commitments: Mapped[dict[str, list[Any]]] = mapped_column(JSON)
    """For each duty that the programme gives units, the rules that mark it as fulfilled."""


@dataclass
class UnitChanges:
    """The changes that a new list of units makes. Parents come before their children."""

    new: list[ListedUnit] = field(default_factory=list)
    updates: dict[str, dict[str, Any]] = field(default_factory=dict)
    """The new field values of each changed unit, by unit code."""
    merges: dict[str, str] = field(default_factory=dict)
    """Maps the code of each merged unit to the code of the unit that takes over."""
    removed: list[str] = field(default_factory=list)


def apply_programme(session: Session, programme: Programme, *, adds_branches: bool = True) -> None:
    """Update the stored units to match the list of units in the party's programme folder.

    Raises ProgrammeError, before any unit is changed, if `find_faults` reports a problem.
    """
    tree = lock_tree(session)
    if faults := find_faults(session, programme):
        raise ProgrammeError(programme.folder, faults)
    applied = _read_applied(session)
    changes = _compare(tree, applied, programme.units)
    day = clock.today() if len(tree) else FIRST_DAY
    insert_units(session, [u for u in changes.new if adds_branches or u.kind != "branch"], day)
    for code, values in changes.updates.items():
        update_unit(session, get_unit(session, code), day, **values)
    for code, into in changes.merges.items():
        merge_unit(session, get_unit(session, code), into)
    for code in changes.removed:
        close_unit(session, get_unit(session, code), day)
    applied.units = {unit.code: asdict(unit) for unit in programme.units}
    applied.roles = {key: sorted(programme.responsibilities_of(key)) for key in programme.roles}
    applied.country = asdict(programme.country)
    rules = {k: [c.fact, c.yearly, c.levels] for k, c in programme.commitments.items() if c.fact}
    if rules != applied.commitments:
        recheck_commitments(session)
    applied.commitments = rules
    session.add(applied)


def find_faults(session: Session, programme: Programme) -> list[Fault]:
    """Return the reasons why the programme cannot replace the one that was last applied."""
    tree = load_tree(session)
    applied = _read_applied(session)
    root = next((node.code for node in tree if node.kind == "party"), programme.root.code)
    if root != programme.root.code:
        message = (
            f'The data belongs to the party "{root}". Set SAMTAL_PROGRAMME to its programme, '
            f"use that code, {START_AGAIN}"
        )
        return [Fault(f"{programme.root.code}.code", message, UNITS_FILE)]
    return [
        *_unit_faults(session, tree, programme, _compare(tree, applied, programme.units)),
        *_role_faults(session, applied, programme),
        *_commitment_faults(session, programme),
        *_country_faults(session, applied, programme),
    ]


def _read_applied(session: Session) -> AppliedProgramme:
    empty = AppliedProgramme(id=1, units={}, roles={}, country={}, commitments={})
    return session.get(AppliedProgramme, 1) or empty


def _compare(tree: Tree, applied: AppliedProgramme, units: Sequence[ListedUnit]) -> UnitChanges:
    changes = UnitChanges()
    for unit in sorted(units, key=lambda unit: (KINDS.index(unit.kind), unit.code)):
        node = tree.get(unit.code)
        last_row = applied.units.get(unit.code)
        if unit.merged_into is not None:
            if node is not None and node.open:
                changes.merges[unit.code] = unit.merged_into
        elif node is None:
            if last_row != asdict(unit):  # Otherwise it is a branch that a demo left out.
                changes.new.append(unit)
        elif values := _values_to_update(node, unit, last_row):
            changes.updates[unit.code] = values
    missing = applied.units.keys() - {unit.code for unit in units}
    changes.removed = [code for code in sorted(missing) if (node := tree.get(code)) and node.open]
    return changes


def _values_to_update(
    stored: Node, row: ListedUnit, last_row: dict[str, Any] | None
) -> dict[str, Any]:
    wanted: dict[str, Any] = {name: getattr(row, name) for name in UNIT_FIELDS}
    if last_row is None or last_row["merged_into"] is not None:
        # A row that is new, or no longer merged, replaces the whole unit and reopens it.
        wanted["open"] = True
    elif stored.open:
        wanted = {name: value for name, value in wanted.items() if value != last_row[name]}
    else:
        return {}
    return {name: value for name, value in wanted.items() if value != getattr(stored, name)}


def _open_parents(tree: Tree, changes: UnitChanges) -> dict[str, str | None]:
    """Map each unit that will be open (not closed or merged) after the changes to its parent."""
    parents = {node.code: node.parent for node in tree if node.open}
    parents |= {unit.code: unit.parent for unit in changes.new}
    for code, values in changes.updates.items():
        parents[code] = values.get("parent", tree.check_known(code).parent)
    return {
        code: changes.merges.get(parent or "", parent)
        for code, parent in parents.items()
        if code not in changes.merges and code not in changes.removed
    }


def _unit_faults(
    session: Session, tree: Tree, programme: Programme, changes: UnitChanges
) -> Iterator[Fault]:
    parents = _open_parents(tree, changes)
    for unit in programme.units:
        if (node := tree.get(unit.code)) and node.kind != unit.kind:
            message = f"The unit exists as a {node.kind}. Keep that kind, or use a new code."
            yield Fault(f"{unit.code}.kind", message, UNITS_FILE)
        named = {"parent": parents.get(unit.code), "merged_into": changes.merges.get(unit.code)}
        for column, code in named.items():
            if code is not None and code not in parents and code not in changes.removed:
                message = f'"{code}" has been closed or merged in the browser. Name an open unit.'
                yield Fault(f"{unit.code}.{column}", message, UNITS_FILE)
    for code in changes.removed:
        members = session.scalar(
            select(func.count()).where(Member.unit == code, Member.current_condition())
        )
        children = list(parents.values()).count(code)
        if members or children:
            message = (
                f"Is removed, but in use (members: {members}, open units below: {children}). Put "
                "the row back. To merge the unit, write its successor in the column merged_into."
            )
            yield Fault(code, message, UNITS_FILE)
    kinds = {node.kind for node in tree if node.code in parents}
    for kind in sorted(kinds - programme.levels.keys()):
        message = "Is removed, but has open units. Put it back, and close them first."
        yield Fault(f"levels.{kind}", message)


def _role_faults(
    session: Session, applied: AppliedProgramme, programme: Programme
) -> Iterator[Fault]:
    held = select(HeldRole.role, func.count()).filter_by(ended_on=None).group_by(HeldRole.role)
    removed = applied.roles.keys() - programme.roles.keys()
    for role, holders in session.execute(held.where(HeldRole.role.in_(removed))):
        message = (
            f"Is removed, but in use (holders: {holders}). Put it back, and end their roles in the "
            "browser first. To rename a role, change its name and keep its key."
        )
        yield Fault(f"roles.{role}", message)
    at_root = set(session.scalars(held.where(HeldRole.unit == programme.root.code)))
    if at_root.isdisjoint(programme.roles_with(LEADERSHIP)):
        for role in sorted(at_root - removed):
            if LEADERSHIP in applied.roles.get(role, ()):
                message = (
                    f'Nobody could appoint any more. Keep "{LEADERSHIP}" here, until somebody '
                    "holds another role with it for the whole organisation."
                )
                yield Fault(f"roles.{role}.responsibilities", message)


def _commitment_faults(session: Session, programme: Programme) -> Iterator[Fault]:
    stored = stored_commitments(session)
    for key, commitment in programme.commitments.items():
        if StoredCommitment(key, is_yearly=not commitment.yearly) in stored:
            message = "Is changed, but units have fulfilled it. Change it back, or use a new key."
            yield Fault(f"commitments.{key}.yearly", message)


def _country_faults(
    session: Session, applied: AppliedProgramme, programme: Programme
) -> Iterator[Fault]:
    """Yield an error for each changed country setting (such as time zone) that members rely on."""
    members = select(Member.id).limit(1)
    dependants = {
        "code": members,
        "time_zone": members,
        "personal_number": members.where(Member.personal_number_index.is_not(None)),
    }
    for key, query in dependants.items():
        before = applied.country.get(key)
        if before not in (None, getattr(programme.country, key)) and session.scalar(query):
            message = f'The register was written with "{before}". Keep that, {START_AGAIN}'
            yield Fault(f"country.{key}", message)
