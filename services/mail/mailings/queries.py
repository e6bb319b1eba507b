"""Shows officers the messages that they have sent, with the deliveries counted by state.

A message `is_prepared` once every recipient has a delivery, and finished once none of those waits.
A message that is `board_only` went to a board, and only that board sees it.
"""

from collections.abc import Sequence

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database.paging import Page, page
from infra.database.queries import bool_filter
from infra.domain.organisation.roles import boards_of_caller
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.schema import from_attributes, not_none
from services.mail.mailings.letters import count_letters
from services.mail.mailings.schemas import (
    DeliveryCount,
    FileResponse,
    MessageResponse,
    MessagesQuery,
)
from services.mail.messages.deliveries import STATES, Delivery
from services.mail.messages.delivery_counts import Counts, count_deliveries
from services.mail.messages.models import Message
from services.mail.sending.stopping import BY_OFFICERS_CONDITION
from services.mail.texts.kinds import KINDS

WAITING_CONDITION = exists().where(Delivery.message_id == Message.id, Delivery.state == "waiting")


def check_visible(caller: Caller, tree: Tree, message: Message) -> None:
    """Raise NotFound or Forbidden unless an officer sent the message and the caller may see it."""
    is_hidden = message.board_only and message.unit not in boards_of_caller(caller)
    if not KINDS[message.kind].sent_by_officers or message.unit is None or is_hidden:
        raise NotFound("There is no such message.")
    caller.require_access(tree, message.unit)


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
    return Page(describe_messages(session, messages.items), messages.next)


def describe_messages(session: Session, messages: Sequence[Message]) -> list[MessageResponse]:
    counts = count_deliveries(session, [message.id for message in messages])
    return [_describe(message, counts[message.id]) for message in messages]


def _describe(message: Message, counts: Counts) -> MessageResponse:
    audience = message.audience or {}
    # The alternatives to a list are members chosen by id, and the member panel's random sample.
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
