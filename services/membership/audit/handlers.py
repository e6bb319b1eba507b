from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.membership.audit.schemas import InvitationData, PasskeyData
from services.membership.audit.use_cases import record_invitation, record_passkey


class AuditHandlers(Service):
    @subscribe("access.invitation_issued.v1")
    def follow_invitations(self, session: Session, events: list[Event[InvitationData]]) -> None:
        for event in events:
            record_invitation(session, event)

    @subscribe("access.passkey_registered.v1")
    def follow_passkeys(self, session: Session, events: list[Event[PasskeyData]]) -> None:
        for event in events:
            record_passkey(session, event)
