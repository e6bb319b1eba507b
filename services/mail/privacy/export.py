"""What mail stores about a person. Codes, invitations and keys are left out."""

from sqlalchemy import select

from infra.privacy.sections import Section
from services.mail.choices.models import Choice
from services.mail.deliveries.models import Delivery
from services.mail.messages.models import Message

_DELIVERIES = select(
    Message.created_at,
    Message.kind,
    Message.subject,
    Message.unit,
    Delivery.sent_at,
    Delivery.state,
    Delivery.reason,
).join_from(Delivery, Message)

SECTIONS = {
    "deliveries": Section(_DELIVERIES.where(Message.kind != "report_waiting"), Delivery.person_id),
    # Only the recipients may know that there are harassment reports.
    "report_notices": Section(
        _DELIVERIES.where(Message.kind == "report_waiting"), Delivery.person_id, is_secret=True
    ),
    "choices": Section(
        select(Choice.changed_at, Choice.name.label("choice"), Choice.wanted), Choice.person_id
    ),
    "written": Section(
        select(Message.created_at, Message.kind, Message.unit, Message.subject), Message.creator
    ),
}
