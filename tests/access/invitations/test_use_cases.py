"""Which appointments invite, and how long invitations and passkeys last."""

from collections.abc import Callable
from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.held_roles import RoleData
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import Node, Tree
from services.access.invitations.models import Invitation
from services.access.invitations.schemas import AppointmentData
from services.access.invitations.use_cases import invite, invite_appointed, open_condition
from services.access.roles.holders import KnownRole, sync_roles
from services.access.sign_in.passkeys import Passkey, remove_former_officers_passkeys

TREE = Tree([Node("1280", "Malmö", "branch", None, None, True, date(1900, 1, 1))])
Travel = Callable[..., None]


def appoint(session: Session, ago: timedelta = timedelta(), **changes: Any) -> None:
    role = {"member_id": uuid4(), "unit": "1280", "role": "chair", "started_on": clock.today()}
    event: Event[RoleData] = Event(
        id=uuid4(),
        type="membership.role_started.v1",
        source="membership",
        position=1,
        epoch="first",
        time=clock.rfc3339(clock.now() - ago),
        data=AppointmentData(role_id=uuid4(), **role | changes),
    )
    sync_roles(session, [event])
    invite_appointed(session, TREE, [event])


def open_invitations(session: Session) -> int:
    return len(session.scalars(select(Invitation).where(open_condition())).all())


def test_old_roles_corrections_and_tasks_cause_no_invitation(session: Session) -> None:
    appoint(session, ago=timedelta(hours=1))
    appoint(session, started_on=clock.today() - timedelta(days=31))
    appoint(session, revision=1)
    appoint(session, uninvited=True)
    appoint(session, role="mentor")
    assert open_invitations(session) == 0


@pytest.mark.parametrize(("cause", "hours"), [("appointment", 7 * 24), ("setup", 1)])
def test_invitation_expires(session: Session, travel: Travel, cause: str, hours: int) -> None:
    appoint(session)
    invite(session, session.scalars(select(KnownRole)).one(), cause)
    travel(hours=hours, minutes=-1)
    assert open_invitations(session) == 1
    travel(minutes=1)
    assert open_invitations(session) == 0


def test_passkey_outlives_last_role_by_an_hour(session: Session, travel: Travel) -> None:
    appoint(session)
    held_role = session.scalars(select(KnownRole)).one()
    now = clock.now()
    key = {"credential_id": b"1", "public_key": b"", "sign_count": 0, "reach": "1280"}
    session.add(
        Passkey(id=uuid4(), member_id=held_role.member_id, created_at=now, used_at=now, **key)
    )

    def is_kept(**duration: int) -> bool:
        travel(**duration)
        remove_former_officers_passkeys(session)
        return session.scalar(select(Passkey.id)) is not None

    assert is_kept(days=400)
    held_role.ended_on = clock.today()
    held_role.changed_at = clock.now()
    assert is_kept(minutes=59) is True
    assert is_kept(minutes=1) is False
