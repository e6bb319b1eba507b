"""Event handlers that keep a service's copy of the unit tree up to date."""

from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.domain.organisation.units import UnitData
from infra.events.event import Event
from infra.service.base import Service
from infra.service.subscribe import subscribe


class UnitHandlers(Service):
    @subscribe("membership.unit_registered.v1")
    @subscribe("membership.unit_changed.v1")
    def copy_units(self, session: Session, events: list[Event[UnitData]]) -> None:
        units.apply_unit_events(session, events)
