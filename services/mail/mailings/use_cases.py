from uuid import uuid4

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.config import Config
from infra.correspondence.recipients import Recipient
from infra.database.idempotent_create import create_one, digest_of
from infra.errors import Conflict, Unavailable
from infra.organisation.tree import Tree
from services.mail.contents.composing import Composer
from services.mail.contents.models import Content
from services.mail.deliveries.models import Delivery
from services.mail.deliveries.use_cases import settle_waiting
from services.mail.lookups.queries import Lookups
from services.mail.mailings.audiences import audience_of, check_audience
from services.mail.mailings.schemas import Draft, MailingRequest
from services.mail.messages.models import Message
from services.mail.messages.use_cases import is_automatic_id, new_message
from services.mail.smtp.transports import ServerDown, open_transport
from services.mail.templates.rendering import Wording

UNREACHABLE = "Mail cannot reach your address in the register. Have the address corrected."
TRIAL_TIMEOUT_SECONDS = 10.0


def new_mailing(lookups: Lookups, request: MailingRequest, sender_unit: str) -> Message:
    audience = audience_of(request, sender_unit)
    check_audience(lookups, audience)
    return new_message(
        audience,
        id=request.id,
        kind="mailing",
        unit=request.unit,
        subject=request.subject,
        text=request.text,
        digest=digest_of(vars(request)),
    )


def create_message(session: Session, tree: Tree, message: Message) -> tuple[Message, bool]:
    if is_automatic_id(message.id):
        raise Conflict("An id of version 3 is kept for automatic mail. Use a random UUID as `id`.")
    return create_one(
        session,
        message,
        check=lambda: tree.check_active_on(message.unit or "", clock.today()),
        is_replay=lambda stored: stored.digest == message.digest,
    )


def stop_message(session: Session, message: Message) -> None:
    """Send a locked message to no more people. A finished message stays as it is."""
    is_waiting = (Delivery.message_id == message.id) & (Delivery.state == "waiting")
    if not message.is_prepared or session.scalar(select(Delivery.id).where(is_waiting).limit(1)):
        message.stopped_at, message.is_prepared = clock.now(), True
        settle_waiting(session, Delivery.message_id == message.id, "suppressed", "stopped")


def send_trial(
    settings: Config, template: Wording, draft: Draft, unit_name: str, recipient: Recipient
) -> None:
    """Send a mailing to its author at once, with "Test:" before its subject."""
    values = {"subject": draft.subject, "text": draft.text, "unit": unit_name}
    content = Content(values | {"first_name": recipient.first_name or ""})
    template = template._replace(subject=f"Test: {template.subject}")
    composer = Composer(settings, "mailing", template, recipient.language)
    try:
        envelope = composer.compose(uuid4(), recipient.email, "test", content)
    except UnicodeError:
        raise Conflict(UNREACHABLE) from None
    try:
        with open_transport(settings, TRIAL_TIMEOUT_SECONDS) as transport:
            outcome = transport.send(envelope, lambda: True)
    except ServerDown:
        outcome = None
    if outcome is None or outcome.state in ("waiting", "unknown"):
        raise Unavailable(
            "The mail server does not take mail now. Try later, or tell the operator."
        )
    if outcome.state != "sent":
        raise Conflict(UNREACHABLE)
