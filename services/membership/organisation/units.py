"""Stores the party's units and their history. The other services keep copies of this data.

Every change stores and publishes a new version of the unit, with the day from which it applies.
A `Place(valid_from, parent)` says which parent a unit has from a certain day.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import ValidationError, validate
from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Created, Updated, insert_ignore
from infra.database.paging import Page, page
from infra.database.queries import equality_filters
from infra.domain.date_checks import check_not_before, check_not_future
from infra.domain.organisation.unit_history import Place
from infra.domain.organisation.units import TreeVersion, Unit, bump_tree_version, load_tree
from infra.domain.revisions import Revised, derive_revision
from infra.events import outbox
from infra.events.versions import next_version
from infra.localisation import clock
from infra.programme import model
from infra.programme.current import PROGRAMME
from infra.programme.tree import KINDS, ROOT, Tree, check_open_unit
from infra.programme.vocabulary import PARENT_LEVEL
from infra.security import context
from infra.validation.fields import ChoiceField, StrictBool, StrictInt, Text, UnitCode, Version
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.membership.events import MembershipEvent
from services.membership.member_details.member import Member
from services.membership.member_details.unit_versions import UnitVersion
from services.membership.organisation.contact_addresses import delete_contact_address
from services.membership.organisation.unit_moves import parent_history, places_for_move
from services.membership.roles.endings import end_roles_of_unit
from services.membership.roles.holders import check_move_keeps_offices
from services.membership.welcome.mentorship_upkeep import end_mentorships_after_unit_move

MAX_POPULATION = 1_000_000_000

UnitName = Annotated[str, Text(1, 200, metadata={"examples": ["Malmö"]})]
UnitKind = Annotated[str, ChoiceField(*KINDS)]
Population = Annotated[int, StrictInt(0, MAX_POPULATION)]

FIRST_DAY = date(1900, 1, 1)
"""The start date given to units in the initial load.

The date is far in the past, so that these units are valid on the date of any event.
"""

UNIT_FIELDS = ("name", "kind", "parent", "population")
UNITS_PER_CHUNK = 100


@dataclass(frozen=True, kw_only=True)
class UnitFields:
    code: UnitCode
    name: str
    """The unit's name."""
    kind: UnitKind
    """The unit's level in the organisation."""
    parent: UnitCode | None = None
    """The code of the unit above."""
    population: Population | None = None
    """The number of inhabitants in the unit's area."""


@dataclass(frozen=True, kw_only=True)
class UnitRequest(UnitFields):
    parent: UnitCode
    """The code of the unit above."""
    on: date | None = None
    """The unit's first day. The default is today."""


@dataclass(frozen=True, kw_only=True)
class UnitPatch(Revised):
    on: date
    """The day from which the change applies."""
    name: str | None = None
    """The unit's new name."""
    parent: UnitCode | None = None
    """The code of the unit to move it below."""
    open: Annotated[
        bool | None,
        StrictBool(validate=validate.Equal(False, error="A unit can be closed, not opened.")),
    ] = None
    """False closes the unit. It must have no members and no open units below."""

    def __post_init__(self) -> None:
        if self.name is None and self.parent is None and self.open is None:
            raise ValidationError("Send `name`, `parent` or `open`.")


@dataclass(frozen=True, kw_only=True)
class UnitResponse(UnitFields):
    open: bool
    """False if the unit is closed."""
    version: int
    valid_from: date
    """The day from which this version applies."""
    revision: str
    """Send this with a change, to have it refused if the record has changed meanwhile."""


derive_revision(Unit, UnitResponse)


@dataclass(frozen=True, kw_only=True)
class UnitsQuery(Paging):
    kind: Annotated[str | None, ChoiceField(*KINDS)] = None
    """Only units of this kind."""
    parent: UnitCode | None = None
    """Only the units directly below this one."""


@dataclass(frozen=True, kw_only=True)
class UnitEvent(MembershipEvent):
    """The state of a unit, effective from `valid_from`."""

    code: UnitCode
    name: UnitName
    kind: UnitKind
    parent: UnitCode | None = None
    population: Population | None = None
    open: bool
    version: Version
    valid_from: date


@dataclass(frozen=True, kw_only=True)
class UnitRegistered(UnitEvent, subject="unit/{code}"):
    """A unit was added to the organisation. `valid_from` is its first day."""


@dataclass(frozen=True, kw_only=True)
class UnitChanged(UnitEvent, subject="unit/{code}"):
    """A unit was renamed, moved, closed or reopened, effective from `valid_from`."""


def lock_tree(session: Session) -> Tree:
    """Lock and return the unit tree. Call this before anything else in the transaction."""
    session.scalars(select(TreeVersion.version).with_for_update()).one()
    return load_tree(session)


def register_unit(session: Session, tree: Tree, request: UnitRequest) -> Created[Unit]:
    """Add a unit, unless the request is a repetition. `tree` must come from `lock_tree`."""
    known = session.get(Unit, request.code)
    if known is not None:
        is_same = all(getattr(known, name) == getattr(request, name) for name in UNIT_FIELDS)
        is_replay = is_same and known.open and request.on in (None, known.valid_from)
        if not is_replay:
            raise Conflict("unit_code_in_use", "Another unit has this code. Choose another.")
        return Created(known, is_new=False)
    if request.kind == "party":
        raise invalid("kind", "The party exists already. Use another kind.")
    if request.kind not in PROGRAMME.levels:
        raise invalid("kind", "The programme has no such level. Use another kind.")
    _check_code_prefix(request)
    day = request.on or clock.today()
    check_not_future("on", day)
    check_open_unit(tree, request.parent, [PARENT_LEVEL[request.kind]], "parent")
    insert_units(session, [request], day)
    return Created(get_unit(session, request.code), is_new=True)


def _check_code_prefix(request: UnitRequest) -> None:
    """Require a local officer to begin a new unit's code with its parent's, as in "1280-centrum".

    Otherwise the officer could take a code that another unit needs. A branch is exempt, because it
    has an official code, such as its municipality's.
    """
    is_party_wide_caller = context.current().unit in (None, ROOT)
    if is_party_wide_caller or request.kind == "branch":
        return
    prefix = f"{request.parent}-"
    if not request.code.startswith(prefix):
        raise invalid("code", f"Begin the code with `{prefix}`, the code of the unit above.")


def change_unit(session: Session, tree: Tree, code: str, request: UnitPatch) -> Updated[Unit]:
    """Rename, move or close a unit, from the request's day. `tree` must come from `lock_tree`."""
    unit = get_unit(session, code)
    on = request.on
    history = parent_history(session, code)
    name = unit.name if request.name is None else request.name
    moves = places_for_move(history, on, request.parent) if request.parent else []
    is_renamed = name != unit.name
    is_moved = bool(moves)
    is_closing = request.open is False and unit.open
    if not (is_renamed or is_moved or is_closing):
        return Updated(unit, has_changed=False)

    if not unit.open:
        raise Conflict("unit_closed", "The unit is closed.")
    check_not_future("on", on)
    check_not_before("on", on, history[0].valid_from, "the unit's first known day")
    if request.parent and is_moved:
        _check_move(tree, unit, request.parent)
        check_move_keeps_offices(session, tree, code, moves[-1].parent or ROOT)
    if is_closing:
        check_not_before("on", on, history[-1].valid_from, "the unit's latest move")
        _check_closable(session, tree, unit)

    if is_moved:
        places_to_publish = moves  # A backdated move can need several versions.
    elif is_closing:
        places_to_publish = [Place(on, unit.parent)]
    else:
        # A mere renaming is not backdated past the unit's latest change.
        places_to_publish = [Place(max(on, unit.valid_from), unit.parent)]
    for place in places_to_publish:
        update_unit(
            session, unit, place.valid_from, name=name, parent=place.parent, open=not is_closing
        )
    if is_moved:
        left_units = tree.left_by_move(code, unit.parent or ROOT)
        end_mentorships_after_unit_move(session, left_units, unit.valid_from)
    if is_closing:
        end_roles_of_unit(session, unit.code, on)
    return Updated(unit, has_changed=True)


def get_unit(session: Session, code: str) -> Unit:
    """Return the unit with this code. Raises NotFound if there is none."""
    # Skip the query for malformed codes, because PostgreSQL rejects NUL characters.
    is_well_formed = code.replace("-", "").isalnum()
    unit = session.get(Unit, code) if is_well_formed else None
    if unit is None:
        raise NotFound("There is no such unit.")
    return unit


def list_units(session: Session, query: UnitsQuery) -> Page[Unit]:
    statement: Select[Unit] = select(Unit).where(*equality_filters(Unit, query, "kind", "parent"))
    return page(session, statement, (Unit.code,), query, ascending=True)


def _check_move(tree: Tree, unit: Unit, parent: str) -> None:
    if unit.parent is None:
        raise invalid("parent", "The party has no parent.")
    if tree.within(parent, unit.code):
        raise invalid("parent", "The unit would be below itself. Use another parent.")
    check_open_unit(tree, parent, [PARENT_LEVEL[unit.kind]], "parent")


def _check_closable(session: Session, tree: Tree, unit: Unit) -> None:
    if unit.parent is None:
        raise Conflict("party_not_closable", "The party cannot be closed.")
    open_children = sum(tree.check_known(child).open for child in tree.children(unit.code))
    query = select(func.count()).where(Member.unit == unit.code, Member.status == "member")
    members = session.scalar(query) or 0
    if members or open_children:
        conflict = Conflict(
            "unit_not_empty",
            f"Only an empty unit can close: {members} members, {open_children} open units. "
            "Transfer the members, and move or close the units below.",
        )
        conflict.more["members"] = members
        raise conflict


def insert_units(session: Session, new: Sequence[UnitRequest | model.Unit], day: date) -> None:
    """Store and publish new units. The tree must be locked."""
    for chunk in in_chunks(new, UNITS_PER_CHUNK):
        units = []
        for new_unit in chunk:
            values = {name: getattr(new_unit, name) for name in UNIT_FIELDS}
            units.append(Unit(code=new_unit.code, **values, open=True, version=1, valid_from=day))
        session.add_all(units)
        session.flush()
        store_versions(session, units)
        outbox.append(session, *(from_attributes(UnitRegistered, unit) for unit in units))
        bump_tree_version(session)


def update_unit(session: Session, unit: Unit, day: date, **values: object) -> None:
    """Store and publish a new version of the unit. The unit tree must be locked.

    Closing a unit also deletes its contact address.
    """
    for name, value in values.items():
        setattr(unit, name, value)
    unit.version = next_version(session, unit.version)  # One higher, or more after a failover.
    unit.valid_from = day
    if not unit.open:
        delete_contact_address(session, unit.code)
    store_versions(session, [unit])
    outbox.append(session, from_attributes(UnitChanged, unit))
    bump_tree_version(session)


def close_unit(session: Session, unit: Unit, day: date) -> None:
    """Close an empty unit, and end its roles and volunteer tasks. The unit tree must be locked."""
    update_unit(session, unit, day, open=False)
    end_roles_of_unit(session, unit.code, day)


def store_versions(session: Session, units: Iterable[Unit]) -> None:
    versions = [
        UnitVersion(
            unit=unit.code, version=unit.version, parent=unit.parent, valid_from=unit.valid_from
        )
        for unit in units
    ]
    insert_ignore(session, UnitVersion, versions, returning="unit")
