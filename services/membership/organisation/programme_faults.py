"""Finds the reasons why a changed programme does not fit membership's stored data.

For example, a branch cannot be removed from `units.csv` while it has members. Each Fault names the
setting at fault, such as `roles.treasurer`, and tells the operator what to do.
"""

from collections.abc import Iterator

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.programme.faults import UNITS_FILE, Fault
from infra.programme.model import Programme
from infra.programme.tree import Tree
from infra.programme.vocabulary import LEADERSHIP
from services.membership.member_details.member import Member
from services.membership.organisation.applied_programme import (
    AppliedProgramme,
    UnitChanges,
    compare_units,
    read_applied,
)
from services.membership.organisation.commitment_publication import (
    StoredCommitment,
    stored_commitments,
)
from services.membership.roles.models import HeldRole

START_AGAIN_ADVICE = "or start an empty installation, with another SAMTAL_HOME or new databases."


def find_faults(session: Session, programme: Programme) -> list[Fault]:
    """Return the reasons why the programme cannot replace the one that was last applied."""
    tree = load_tree(session)
    applied = read_applied(session)
    root = next((node.code for node in tree if node.kind == "party"), programme.root.code)
    if root != programme.root.code:
        message = (
            f'The data belongs to the party "{root}". Set SAMTAL_PROGRAMME to its programme, '
            f"use that code, {START_AGAIN_ADVICE}"
        )
        return [Fault(f"{programme.root.code}.code", message, UNITS_FILE)]
    return [
        *_unit_faults(session, tree, programme, compare_units(tree, applied, programme.units)),
        *_role_faults(session, applied, programme),
        *_commitment_faults(session, programme),
        *_country_faults(session, applied, programme),
    ]


def _unit_faults(
    session: Session, tree: Tree, programme: Programme, changes: UnitChanges
) -> Iterator[Fault]:
    parent_by_open_unit = _parents_afterwards(tree, changes)
    yield from _row_faults(tree, programme, changes, parent_by_open_unit)
    yield from _removed_unit_faults(session, changes.removed, parent_by_open_unit)
    open_kinds = {node.kind for node in tree if node.code in parent_by_open_unit}
    for kind in sorted(open_kinds - programme.levels.keys()):
        message = "Is removed, but has open units. Put it back, and close them first."
        yield Fault(f"levels.{kind}", message)


def _row_faults(
    tree: Tree,
    programme: Programme,
    changes: UnitChanges,
    parent_by_open_unit: dict[str, str | None],
) -> Iterator[Fault]:
    """Refuse a row that changes a unit's kind, or that refers to a closed unit."""
    # A reference to a removed unit is not reported here, because that unit gets its own fault.
    usable_codes = {*parent_by_open_unit, *changes.removed}
    for unit in programme.units:
        stored = tree.get(unit.code)
        if stored is not None and stored.kind != unit.kind:
            message = f"The unit exists as a {stored.kind}. Keep that kind, or use a new code."
            yield Fault(f"{unit.code}.kind", message, UNITS_FILE)
        references = {
            "parent": parent_by_open_unit.get(unit.code),
            "merged_into": changes.merges.get(unit.code),
        }
        for column, code in references.items():
            if code is not None and code not in usable_codes:
                message = f'"{code}" has been closed or merged in the browser. Name an open unit.'
                yield Fault(f"{unit.code}.{column}", message, UNITS_FILE)


def _removed_unit_faults(
    session: Session, removed: list[str], parent_by_open_unit: dict[str, str | None]
) -> Iterator[Fault]:
    """Refuse to remove a unit that has members, or that would have open units below it."""
    for code in removed:
        members = session.scalar(
            select(func.count()).where(Member.unit == code, Member.current_condition())
        )
        children = list(parent_by_open_unit.values()).count(code)
        if members or children:
            message = (
                f"Is removed, but in use (members: {members}, open units below: {children}). Put "
                "the row back. To merge the unit, write its successor in the column merged_into."
            )
            yield Fault(code, message, UNITS_FILE)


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
