"""Event handlers that keep a service's copy of the unit tree up to date."""

from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.organisation import units
from infra.service.base import Service
from infra.service.subscribe import subscribe
from infra.validation.fields import UnitData


class UnitHandlers(Service):
    @subscribe("membership.unit_registered.v1", UnitData)
    @subscribe("membership.unit_changed.v1", UnitData)
    def copy_units(self, session: Session, events: list[Event]) -> None:
        units.copy(session, events)
