"""Event handlers that keep a service's copy of the unit tree up to date."""

from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.domain.organisation.units import UnitData
from infra.events.event import Event
from infra.service.base import Service
from infra.service.event_handlers import event_handler


class UnitHandlers(Service):
    @event_handler("membership", "unit_registered")
    @event_handler("membership", "unit_changed")
    def copy_units(self, session: Session, events: list[Event[UnitData]]) -> None:
        units.apply_unit_events(session, events)
