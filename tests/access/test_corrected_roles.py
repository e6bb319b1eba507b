"""An officer keeps her access while her role is corrected, however the two events arrive."""

from uuid import uuid4

import pytest

from infra.events.event import Event
from infra.localisation import clock
from services.access.invitations.schemas import AppointmentData
from services.access.roles.holders import VoidedData, sync_roles

ROLE = {"role_id": uuid4(), "member_id": uuid4(), "unit": "1280", "role": "chair"}


def lost_by(session, name, data):
    event = Event(
        id=uuid4(),
        type=f"membership.{name}.v1",
        source="membership",
        position=1,
        epoch="first",
        time=clock.rfc3339(clock.now()),
        data=data,
    )
    return sync_roles(session, [event])


@pytest.mark.parametrize(("still_held", "lost"), [(True, set()), (None, {ROLE["member_id"]})])
def test_void_takes_the_role_away_unless_it_is_still_held(session, still_held, lost):
    lost_by(session, "role_started", AppointmentData(**ROLE, started_on=clock.today()))
    void = VoidedData(**ROLE, revision=1, still_held=still_held)
    assert lost_by(session, "role_voided", void) == lost
