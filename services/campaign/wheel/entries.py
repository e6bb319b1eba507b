"""Adds, changes and withdraws the entries of a yearly plan (wheel)."""

from operator import attrgetter
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one
from infra.database.queries import get_row
from infra.errors import Conflict, invalid
from infra.organisation.tree import Tree
from infra.validation.schema import provided_fields
from services.campaign.templates.models import Template
from services.campaign.templates.queries import get_version
from services.campaign.wheel.models import Wheel, WheelEntry
from services.campaign.wheel.queries import get_entry
from services.campaign.wheel.schemas import EntryChange, EntryRequest

MAX_ENTRIES = 500
request_values = attrgetter(
    "template_id", "title", "phase", "from_on", "to_on", "units", "unit_kind"
)


def add_entry(
    session: Session, tree: Tree, wheel_id: UUID, request: EntryRequest
) -> tuple[WheelEntry, bool]:
    """Add an entry to a yearly plan, which can be a draft or published.

    The entry uses the latest template version unless the request specifies one.
    """
    wheel = get_row(session, Wheel, wheel_id, lock=True)
    entry = WheelEntry(**vars(request), wheel_id=wheel_id, created_at=clock.now())

    def check() -> None:
        _check_template(session, tree, wheel, entry)
        _check_new_entry(session, tree, wheel, entry)

    return create_one(
        session,
        entry,
        check=check,
        is_replay=lambda stored: (
            stored.wheel_id == wheel_id
            and request_values(stored) == request_values(request)
            and request.version in (None, stored.version)
        ),
    )


def _check_template(session: Session, tree: Tree, wheel: Wheel, entry: WheelEntry) -> None:
    """Validate the template and set the template version on the entry."""
    template = session.get(Template, entry.template_id)
    if template is None or not template.is_visible_to(tree, wheel.unit):
        raise invalid(
            "template_id", "The wheel's unit sees no such template. `GET /templates` lists them."
        )
    entry.version = _check_version(session, template, entry.version, "template_id")


def _check_version(session: Session, template: Template, version: int | None, field: str) -> int:
    version = template.check_version(version)
    if not get_version(session, template.id, version).has_material:
        raise invalid(field, "The template has no material. Add some to it first.")
    return version


def _check_new_entry(session: Session, tree: Tree, wheel: Wheel, entry: WheelEntry) -> None:
    if entry.phase is not None and entry.phase not in {phase["name"] for phase in wheel.phases}:
        raise invalid("phase", "The wheel has no such phase. Use the name of one of its phases.")
    wheel.check_days(entry.from_on, entry.to_on)
    for index, unit in enumerate(entry.units):
        tree.check_active_on(unit, clock.today(), f"units.{index}")
        if not tree.within(unit, wheel.unit):
            raise invalid(
                f"units.{index}",
                "The wheel does not include the unit. Use its own unit, or one below it.",
            )
    count = session.scalar(select(func.count()).where(WheelEntry.wheel_id == wheel.id)) or 0
    if count >= MAX_ENTRIES:
        raise Conflict(f"A wheel has at most {MAX_ENTRIES} entries.")


def change_entry(
    session: Session, wheel: Wheel, entry_id: UUID, request: EntryChange
) -> WheelEntry:
    """Change, withdraw or restore an entry. The caller must have locked the wheel."""
    entry = get_entry(session, wheel.id, entry_id, lock=True)
    changes = dict(provided_fields(request))
    wheel.check_days(changes.get("from_on", entry.from_on), changes.get("to_on", entry.to_on))
    if "version" in changes:
        template = session.get_one(Template, entry.template_id)
        _check_version(session, template, request.version, "version")
    if "withdrawn" in changes:
        is_withdrawn = changes.pop("withdrawn")
        changes["withdrawn_at"] = (entry.withdrawn_at or clock.now()) if is_withdrawn else None
    for name, value in changes.items():
        setattr(entry, name, value)
    return entry
