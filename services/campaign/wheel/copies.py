"""Copies a yearly plan (wheel) to a later electoral term."""

from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.database.idempotent_create import digest_of
from infra.database.queries import get_row
from infra.ids import new_id
from infra.organisation.tree import Tree
from services.campaign.templates.models import Template
from services.campaign.wheel.models import Wheel, WheelEntry
from services.campaign.wheel.queries import active_entries
from services.campaign.wheel.schemas import NextWheelRequest
from services.campaign.wheel.use_cases import create_wheel


def copy_wheel(
    session: Session, tree: Tree, wheel_id: UUID, request: NextWheelRequest
) -> tuple[Wheel, bool]:
    """Copy a yearly plan and its entries, moving all dates forward by `request.years`.

    The copied entries use the latest template versions.
    """
    wheel = get_row(session, Wheel, wheel_id, lock=True)
    # Do not hash the original wheel's fields. They can change between a request and its retry.
    source = {
        "previous_id": wheel.id,
        "title": request.title,
        "years": request.years,
        "conference_id": request.conference_id,
    }
    copy = Wheel(
        id=request.id,
        unit=wheel.unit,
        title=request.title,
        starts_on=_later(wheel.starts_on, request.years),
        ends_on=_later(wheel.ends_on, request.years),
        phases=[_later_phase(phase, request.years) for phase in wheel.phases],
        conference_id=request.conference_id,
        previous_id=wheel.id,
        created_at=clock.now(),
        digest=digest_of(source),
    )
    stored, is_new = create_wheel(session, tree, copy)
    if is_new:
        _copy_entries(session, wheel_id, request)
    return stored, is_new


def _copy_entries(session: Session, wheel_id: UUID, request: NextWheelRequest) -> None:
    entries = active_entries(session, wheel_id)
    template_ids = {entry.template_id for entry in entries}
    query = select(Template.id, Template.version).where(Template.id.in_(template_ids))
    versions = dict(session.execute(query).all())
    now = clock.now()
    copies = [
        WheelEntry(
            id=new_id(),
            wheel_id=request.id,
            template_id=entry.template_id,
            version=versions[entry.template_id],
            title=entry.title,
            phase=entry.phase,
            from_on=_later(entry.from_on, request.years),
            to_on=_later(entry.to_on, request.years),
            units=entry.units,
            unit_kind=entry.unit_kind,
            created_at=now,
        )
        for entry in entries
    ]
    insert_ignore(session, WheelEntry, copies)


def _later_phase(phase: dict[str, str], years: int) -> dict[str, str]:
    return {
        "name": phase["name"],
        "from_on": str(_later(date.fromisoformat(phase["from_on"]), years)),
        "to_on": str(_later(date.fromisoformat(phase["to_on"]), years)),
    }


def _later(day: date, years: int) -> date:
    return clock.add_months(day, 12 * years)
