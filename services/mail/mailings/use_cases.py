from collections.abc import Sequence
from uuid import uuid4

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.contracts.recipients import Recipient
from infra.core.errors import Conflict, NotFound, Unavailable
from infra.database import Created
from infra.database.idempotent_create import create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import bool_filter
from infra.domain.organisation.roles import boards_of_caller
from infra.domain.organisation.units import UnitMergeData
from infra.domain.takedowns import REMOVED
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.schema import from_attributes, not_none
from services.mail.lookups import Lookups
from services.mail.mailings.audiences import audience_of, check_audience
from services.mail.mailings.extras import extra_columns
from services.mail.mailings.files import read_files
from services.mail.mailings.missed import count_letters
from services.mail.mailings.schemas import (
    DeliveryCount,
    Draft,
    FileResponse,
    MailingRequest,
    MessageResponse,
    MessagesQuery,
)
from services.mail.messages.deliveries import STATES, Delivery
from services.mail.messages.delivery_counts import Counts, count_deliveries
from services.mail.messages.models import Message, is_automatic_id, new_message
from services.mail.sending.composing import Composer, encode_files
from services.mail.sending.refusals import Refusal
from services.mail.sending.smtp import ServerDown, open_transport
from services.mail.sending.stopping import BY_OFFICERS_CONDITION, stop_message
from services.mail.texts.contents import Content
from services.mail.texts.kinds import KINDS, MAILING
from services.mail.texts.templates import Wording

UNREACHABLE = "Mail cannot reach your address in the register. Have the address corrected."
TEST_TIMEOUT_SECONDS = 10.0
WAITING_CONDITION = exists().where(Delivery.message_id == Message.id, Delivery.state == "waiting")


def check_visible(caller: Caller, tree: Tree, message: Message) -> None:
    """Raise NotFound or Forbidden unless an officer sent the message and the caller may see it."""
    is_hidden = message.board_only and message.unit not in boards_of_caller(caller)
    if not KINDS[message.kind].sent_by_officers or message.unit is None or is_hidden:
        raise NotFound("There is no such message.")
    caller.require_access(tree, message.unit)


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


def send_test_mail(
    settings: Config, template: Wording, draft: Draft, unit_name: str, recipient: Recipient
) -> None:
    """Send a mailing to its author at once, with "Test:" before its subject."""
    values = {"subject": draft.subject, "text": draft.text, "unit": unit_name}
    values["contact_address"] = recipient.reply_to or ""
    content = Content(values | {"first_name": recipient.first_name or ""})
    template = template._replace(subject=f"Test: {template.subject}")
    files = encode_files(read_files(draft.files))
    composer = Composer(settings, MAILING.name, template, recipient.language, files)
    try:
        envelope = composer.compose(uuid4(), recipient.email, "test", content)
    except UnicodeError:
        raise Conflict("email_address_unreachable", UNREACHABLE) from None
    try:
        with open_transport(settings, TEST_TIMEOUT_SECONDS) as transport:
            outcome = transport.send(envelope, begin=lambda: True)
    except ServerDown:
        outcome = None
    if isinstance(outcome, Refusal) and outcome.blames_address:
        raise Conflict("email_address_unreachable", UNREACHABLE)
    if outcome is None or isinstance(outcome, Refusal) or outcome.state == "unknown":
        raise Unavailable(
            "The mail server does not take mail now. Try later, or tell the operator."
        )
    if outcome.state != "sent":
        raise Conflict("email_address_unreachable", UNREACHABLE)


def list_messages(
    session: Session, tree: Tree, caller: Caller, query: MessagesQuery
) -> Page[MessageResponse]:
    statement = select(Message).where(
        BY_OFFICERS_CONDITION,
        Message.unit.in_(tree.subtree(query.unit)),
        ~Message.board_only | Message.unit.in_(boards_of_caller(caller)),
        bool_filter(Message.is_prepared & ~WAITING_CONDITION, query.finished),
        bool_filter(Message.paused_at.is_not(None), query.paused),
    )
    if query.about_id:
        statement = statement.filter_by(about_id=query.about_id)
    messages = page(session, statement, (Message.created_at, Message.id), query)
    return Page(with_results(session, messages.items), messages.next)


def with_results(session: Session, messages: Sequence[Message]) -> list[MessageResponse]:
    counts = count_deliveries(session, [message.id for message in messages])
    return [_with_result(message, counts[message.id]) for message in messages]


def _with_result(message: Message, counts: Counts) -> MessageResponse:
    audience = message.audience or {}
    is_list = audience.get("member_ids") is None and not audience.get("draw_id")
    deliveries = [
        DeliveryCount(state=state, reason=reason, count=count)
        for (state, reason), count in counts.items()
    ]
    is_finished = message.is_prepared and all(
        delivery_count.state != "waiting" for delivery_count in deliveries
    )
    return from_attributes(
        MessageResponse,
        message,
        member_list=audience.get("member_list") if is_list else None,
        role=audience.get("role"),
        without_address=count_letters(message, counts),
        interest=audience.get("interest"),
        competence=audience.get("competence"),
        files=[FileResponse(**file) for file in message.files or ()],
        is_finished=is_finished,
        deliveries=sorted(
            deliveries,
            key=lambda delivery_count: (STATES.index(delivery_count.state), -delivery_count.count),
        ),
        unit=not_none(message.unit),
    )
