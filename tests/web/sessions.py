"""Changes people's sessions in the database, since the services' clock cannot be moved."""

from contextlib import closing
from uuid import UUID

from sqlalchemy import update

from infra.database import Database
from infra.localisation.clock import now
from infra.security.caller import CONFIRMATION_PERIOD
from services.access.sessions.models import PersonSession
from tests.access.client import Member
from tests.conftest import System


def age_sessions(system: System, member: Member) -> None:
    """Move the member's sign-ins so far back that they no longer count as a confirmation."""
    database = Database(
        f"sqlite:///{system.running['access'].env['SAMTAL_HOME']}/access.db", "access"
    )
    own = update(PersonSession).filter_by(member_id=UUID(member.member_id))
    with closing(database), database.transaction() as session:
        session.execute(own.values(opened_at=now() - CONFIRMATION_PERIOD))
