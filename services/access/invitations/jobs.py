from contextlib import suppress
from uuid import UUID, uuid4

from sqlalchemy import exists, select, update

from infra.correspondence.sign_in import AddressOwner, SecretMessage
from infra.errors import Unavailable
from infra.security.url_keys import digest, new_key
from infra.service.job import job
from services.access.dependencies import AccessBase
from services.access.invitations import use_cases
from services.access.invitations.models import Invitation


class InvitationJob(AccessBase):
    @job(1)
    def send_invitations(self) -> bool:
        """Hand the next invitation to mail. Each attempt has a new key, since none is stored."""
        with self.database.read_only() as session:
            if not session.scalar(select(exists().where(use_cases.is_due()))):
                return False
        with self.database.transaction() as session:
            invitation = use_cases.claim_next(session)
        with suppress(Unavailable):
            return invitation is not None and self._send_invitation(invitation)
        return False

    def _send_invitation(self, invitation: Invitation) -> bool:
        member_id, key = invitation.member_id, new_key()
        address_id = next((each.address_id for each in self.identities([member_id])), None)
        if address_id is None:
            self._update_invitation(invitation.id, state="no_address")
        elif self._update_invitation(invitation.id, digest=digest(key), address_id=address_id):
            message = SecretMessage(
                id=uuid4(),
                kind="post_invitation",
                owner=AddressOwner(member_id=member_id, address_id=address_id),
                secret=f"/start#i={key}",
                expires_at=invitation.expires_at,
                post=invitation.role,
                unit=invitation.unit,
            )
            self.send_secret(message)
            self._update_invitation(invitation.id, state="invited")
        return True

    def _update_invitation(self, invitation_id: UUID, **values: object) -> bool:
        """Returns False if the invitation has been used or replaced."""
        statement = update(Invitation).filter_by(id=invitation_id).values(**values)
        with self.database.transaction() as session:
            return session.scalar(statement.returning(Invitation.id)) is not None
