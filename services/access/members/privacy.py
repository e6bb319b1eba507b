"""The access service's part of a person's data export, without secrets or their hashes."""

from sqlalchemy import select

from infra.contracts.export_sections import Section
from services.access.connections.models import Connection
from services.access.invitations.models import Invitation
from services.access.links.canvasses import CanvassLink
from services.access.links.consultations import ConsultationLink
from services.access.roles.holders import KnownRole
from services.access.sessions.models import PersonSession
from services.access.sign_in.passkeys import Passkey
from services.access.webhooks.models import Webhook

SECTIONS = {
    "roles": Section(
        select(KnownRole.started_on, KnownRole.ended_on, KnownRole.role, KnownRole.unit),
        KnownRole.member_id,
    ),
    "passkeys": Section(
        select(Passkey.created_at, Passkey.used_at, Passkey.device),
        Passkey.member_id,
        is_secret=True,
    ),
    "sign_ins": Section(
        select(
            PersonSession.opened_at,
            PersonSession.used_at,
            PersonSession.method,
            PersonSession.device,
            PersonSession.is_own_device,
        ),
        PersonSession.member_id,
        is_secret=True,
    ),
    "invitations": Section(
        select(Invitation.created_at, Invitation.expires_at, Invitation.role, Invitation.unit),
        Invitation.member_id,
        is_secret=True,
    ),
    "links": Section(
        select(CanvassLink.created_at, CanvassLink.until, CanvassLink.unit, CanvassLink.label),
        CanvassLink.creator,
    ),
    "connections": Section(select(Connection.name, Connection.suspended_at), Connection.owner_id),
    "webhooks": Section(select(Webhook.name, Webhook.suspended_at), Webhook.owner_id),
    "consultation_links": Section(
        select(ConsultationLink.created_at, ConsultationLink.consultation_id),
        ConsultationLink.member_id,
    ),
}
