"""Updates the stored units to match the programme, each time that the service starts.

Only what has changed in `units.csv` since the last run is applied, so that a restart does not undo
changes made in the browser. The programme is then saved, for comparison in the next run.
"""

from dataclasses import asdict

from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.faults import ProgrammeError
from infra.programme.model import Programme
from services.membership.organisation.applied_programme import compare_units, read_applied
from services.membership.organisation.commitment_publication import (
    recheck_commitments,
)
from services.membership.organisation.merges import merge_unit
from services.membership.organisation.programme_faults import find_faults
from services.membership.organisation.units import (
    FIRST_DAY,
    close_unit,
    get_unit,
    insert_units,
    lock_tree,
    update_unit,
)


def apply_programme(session: Session, programme: Programme, *, adds_branches: bool = True) -> None:
    """Update the stored units to match the list of units in the party's programme folder.

    Raises ProgrammeError, before any unit is changed, if `find_faults` reports a problem. A demo
    passes `adds_branches=False`, which leaves out the programme's branches.
    """
    tree = lock_tree(session)
    if faults := find_faults(session, programme):
        raise ProgrammeError(programme.folder, faults)
    applied = read_applied(session)
    changes = compare_units(tree, applied, programme.units)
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
    # A commitment whose `fact` is, for example, a conversation is fulfilled automatically by one.
    # If such a rule has changed, all units must be checked against the new rule.
    rules = {
        key: [commitment.fact, commitment.yearly, commitment.levels]
        for key, commitment in programme.commitments.items()
        if commitment.fact
    }
    if rules != applied.commitments:
        recheck_commitments(session)
    applied.commitments = rules
    session.add(applied)
