"""Creates the messages that officers send, takes them down, and hands them over to other units."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Created
from infra.database.idempotent_create import create_one, digest
from infra.database.postgresql_engine import close_connection_afterwards
from infra.domain.organisation.units import UnitMergeData
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.programme.tree import Tree
from services.mail.lookups import Lookups
from services.mail.mailings.audiences import audience_of, check_audience
from services.mail.mailings.extras import extra_columns
from services.mail.mailings.queries import WAITING_CONDITION
from services.mail.mailings.schemas import (
    MailingRequest,
)
from services.mail.messages.models import Message, is_automatic_id, new_message
from services.mail.sending.stopping import BY_OFFICERS_CONDITION, stop_message
from services.mail.texts.kinds import KINDS, MAILING


def new_mailing(lookups: Lookups, request: MailingRequest) -> Message:
    audience = audience_of(request)
    check_audience(lookups, audience)
    return new_message(
        audience,
        id=request.id,
        kind=MAILING.name,
        unit=request.unit,
        subject=request.subject,
        text=request.text,
        digest=digest(request),
        **extra_columns(request),
    )


def create_message(session: Session, tree: Tree, message: Message) -> Created[Message]:
    if is_automatic_id(message.id):
        raise Conflict(
            "id_reserved",
            "An id of version 3 is reserved for automatic mail. Use a random UUID as `id`.",
        )
    if message.files:
        close_connection_afterwards(session)
    return create_one(
        session,
        message,
        check=lambda: tree.check_active_on(message.unit or "", clock.today()),
        is_replay=lambda stored: stored.digest == message.digest,
    )


def take_down_message(session: Session, message: Message) -> None:
    """Stop a locked message and overwrite its contents. Its deliveries are still counted."""
    stop_message(session, message)
    message.subject = REMOVED
    message.text = None
    if message.files:
        message.files = None
        message.encoded_files = None


def hand_over(session: Session, merge: UnitMergeData) -> None:
    """Transfer a merged unit's unfinished mail to the unit that it was merged into.

    Mail to the old unit's board, or about its consultations, is stopped instead.
    """
    query = select(Message).where(
        Message.unit == merge.code,
        BY_OFFICERS_CONDITION,
        ~Message.is_prepared | WAITING_CONDITION | Message.paused_at.is_not(None),
    )
    for message in session.scalars(query.order_by(Message.id).with_for_update()).all():
        audience = message.audience or {}
        if KINDS[message.kind].asks_question or audience.get("member_list") == "board":
            stop_message(session, message)
        else:
            message.unit = merge.into
            message.audience = audience | {"units": [merge.into]}
