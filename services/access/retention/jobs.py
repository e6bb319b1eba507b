from sqlalchemy import delete

from infra import clock
from infra.service import Service
from infra.service.job import job
from services.access.browsers.models import Attempt
from services.access.codes.models import SignInCode
from services.access.invitations.models import Invitation
from services.access.party_accounts.models import SignIn
from services.access.passkeys.models import Challenge
from services.access.passkeys.use_cases import remove_unused_passkeys
from services.access.sessions.use_cases import end_sessions, is_open


class RetentionJob(Service):
    @job(600)
    def delete_expired(self) -> bool:
        with self.database.transaction() as session:
            for model in (Attempt, Challenge, Invitation, SignIn, SignInCode):
                session.execute(delete(model).where(model.expires_at <= clock.now()))
            remove_unused_passkeys(session)
            end_sessions(session, ~is_open())
        return False
