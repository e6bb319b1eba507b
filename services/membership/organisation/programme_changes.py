"""Updates the stored units to match the programme (the party's configuration files).

Only rows of `units.csv` that changed since the last run are applied, so that a restart does not
undo changes made in the browser. For example, an officer renames "Malmö" to "Malmö stad", and the
file later gets a new population for Malmö. Only the population is then updated, because the name
in the file is the same as last time.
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
from services.membership.organisation.commitment_publication import (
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
START_AGAIN_ADVICE = "or start an empty installation, with another SAMTAL_HOME or new databases."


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

    Raises ProgrammeError, before any unit is changed, if `find_faults` reports a problem. A demo
    passes `adds_branches=False`, which leaves out the programme's branches.
    """
    tree = lock_tree(session)
    if faults := find_faults(session, programme):
        raise ProgrammeError(programme.folder, faults)
    applied = _read_applied(session)
    changes = _compare(tree, applied, programme.units)
    is_first_run = len(tree) == 0
    day = FIRST_DAY if is_first_run else clock.today()
    new_units = [unit for unit in changes.new if adds_branches or unit.kind != "branch"]
    insert_units(session, new_units, day)
    for code, values in changes.updates.items():
        update_unit(session, get_unit(session, code), day, **values)
    for code, into in changes.merges.items():
        merge_unit(session, get_unit(session, code), into)
    for code in changes.removed:
        close_unit(session, get_unit(session, code), day)
    applied.units = {unit.code: asdict(unit) for unit in programme.units}
    applied.roles = {key: sorted(programme.responsibilities_of(key)) for key in programme.roles}
    applied.country = asdict(programme.country)
    # A commitment with a `fact` is fulfilled automatically, so a new rule needs a new check.
    rules = {
        key: [commitment.fact, commitment.yearly, commitment.levels]
        for key, commitment in programme.commitments.items()
        if commitment.fact
    }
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
            f"use that code, {START_AGAIN_ADVICE}"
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


def _compare(tree: Tree, applied: AppliedProgramme, rows: Sequence[ListedUnit]) -> UnitChanges:
    """Compare each row of `units.csv` with the row that was last applied, and the stored unit."""
    changes = UnitChanges()
    open_codes = {node.code for node in tree if node.open}
    parents_first = sorted(rows, key=lambda row: (KINDS.index(row.kind), row.code))
    for row in parents_first:
        stored = tree.get(row.code)
        last_row = applied.units.get(row.code)
        if row.merged_into is not None:
            if row.code in open_codes:
                changes.merges[row.code] = row.merged_into
        elif stored is None:
            # An unchanged row without a stored unit was left out on purpose, by `adds_branches`.
            if last_row != asdict(row):
                changes.new.append(row)
        elif values := _values_to_update(stored, row, last_row):
            changes.updates[row.code] = values
    deleted_rows = applied.units.keys() - {row.code for row in rows}
    changes.removed = sorted(deleted_rows & open_codes)
    return changes


def _values_to_update(
    stored: Node, row: ListedUnit, last_row: dict[str, Any] | None
) -> dict[str, Any]:
    """Return the values that have changed in the file, and that the stored unit lacks."""
    in_file: dict[str, Any] = {name: getattr(row, name) for name in UNIT_FIELDS}
    if last_row is None or last_row["merged_into"] is not None:
        # A row that is new, or no longer merged, replaces the whole unit and reopens it.
        changed_in_file = in_file | {"open": True}
    elif stored.open:
        changed_in_file = {
            name: value for name, value in in_file.items() if value != last_row[name]
        }
    else:
        return {}  # The unit was closed in the browser, and stays closed.
    return {
        name: value for name, value in changed_in_file.items() if value != getattr(stored, name)
    }


def _parents_afterwards(tree: Tree, changes: UnitChanges) -> dict[str, str | None]:
    """Map each unit that will be open after the changes to the parent that it will have."""
    parents = {node.code: node.parent for node in tree if node.open}
    parents |= {unit.code: unit.parent for unit in changes.new}
    for code, values in changes.updates.items():
        parents[code] = values.get("parent", tree.check_known(code).parent)
    for code in (*changes.merges, *changes.removed):
        parents.pop(code, None)
    for code, parent in parents.items():
        if parent in changes.merges:
            parents[code] = changes.merges[parent]  # The children follow a merged unit.
    return parents


def _unit_faults(
    session: Session, tree: Tree, programme: Programme, changes: UnitChanges
) -> Iterator[Fault]:
    parents = _parents_afterwards(tree, changes)
    # A removed unit that is still in use gets a fault of its own, below.
    usable_codes = {*parents, *changes.removed}
    for unit in programme.units:
        stored = tree.get(unit.code)
        if stored is not None and stored.kind != unit.kind:
            message = f"The unit exists as a {stored.kind}. Keep that kind, or use a new code."
            yield Fault(f"{unit.code}.kind", message, UNITS_FILE)
        references = {
            "parent": parents.get(unit.code),
            "merged_into": changes.merges.get(unit.code),
        }
        for column, code in references.items():
            if code is not None and code not in usable_codes:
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
    open_kinds = {node.kind for node in tree if node.code in parents}
    for kind in sorted(open_kinds - programme.levels.keys()):
        message = "Is removed, but has open units. Put it back, and close them first."
        yield Fault(f"levels.{kind}", message)


def _role_faults(
    session: Session, applied: AppliedProgramme, programme: Programme
) -> Iterator[Fault]:
    """Refuse to remove a role that is held, or to leave head office unable to appoint anybody."""
    held = select(HeldRole.role, func.count()).filter_by(ended_on=None).group_by(HeldRole.role)
    removed = applied.roles.keys() - programme.roles.keys()
    for role, holders in session.execute(held.where(HeldRole.role.in_(removed))):
        message = (
            f"Is removed, but in use (holders: {holders}). Put it back, and end their roles in the "
            "browser first. To rename a role, change its name and keep its key."
        )
        yield Fault(f"roles.{role}", message)
    at_head_office = session.execute(held.where(HeldRole.unit == programme.root.code))
    held_at_head_office = {role for role, _holders in at_head_office}
    appointing_roles = held_at_head_office.intersection(programme.roles_with(LEADERSHIP))
    if appointing_roles:
        return
    # Nobody at head office could appoint officers. Report the roles that allowed it until now.
    for role in sorted(held_at_head_office - removed):
        if LEADERSHIP in applied.roles.get(role, ()):
            message = (
                f'Nobody could appoint any more. Keep "{LEADERSHIP}" here, until somebody '
                "holds another role with it for the whole organisation."
            )
            yield Fault(f"roles.{role}.responsibilities", message)


def _commitment_faults(session: Session, programme: Programme) -> Iterator[Fault]:
    """Refuse to switch a commitment between yearly and one-time, once a unit has fulfilled it."""
    stored = stored_commitments(session)
    for key, commitment in programme.commitments.items():
        of_other_kind = StoredCommitment(key, is_yearly=not commitment.yearly)
        if of_other_kind in stored:
            message = "Is changed, but units have fulfilled it. Change it back, or use a new key."
            yield Fault(f"commitments.{key}.yearly", message)


def _country_faults(
    session: Session, applied: AppliedProgramme, programme: Programme
) -> Iterator[Fault]:
    """Yield an error for each changed country setting (such as time zone) that members rely on."""
    members = select(Member.id).limit(1)
    # For each setting, a query that finds a member whose record relies on it.
    dependants = {
        "code": members,
        "time_zone": members,
        "personal_number": members.where(Member.personal_number_index.is_not(None)),
    }
    for key, query in dependants.items():
        before = applied.country.get(key)
        is_changed = before is not None and before != getattr(programme.country, key)
        if is_changed and session.scalar(query):
            message = f'The register was written with "{before}". Keep that, {START_AGAIN_ADVICE}'
            yield Fault(f"country.{key}", message)
