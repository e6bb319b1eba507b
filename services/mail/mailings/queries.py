from collections.abc import Sequence

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import agrees
from infra.observability import outages
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.mail.deliveries.models import STATES, Delivery
from services.mail.deliveries.queries import Counts, count_deliveries
from services.mail.mailings.schemas import DeliveryCount, MessageResponse, MessagesQuery
from services.mail.messages.kinds import SENT_BY_OFFICERS
from services.mail.messages.models import Message


def list_messages(session: Session, tree: Tree, query: MessagesQuery) -> Page[MessageResponse]:
    is_waiting = exists().where(Delivery.message_id == Message.id, Delivery.state == "waiting")
    statement = select(Message).where(
        Message.kind.in_(SENT_BY_OFFICERS),
        Message.unit.in_(tree.subtree(query.unit)),
        agrees(Message.is_prepared & ~is_waiting, query.finished),
    )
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
    is_finished = message.is_prepared and all(each.state != "waiting" for each in deliveries)
    return from_attributes(
        MessageResponse,
        message,
        member_list=audience.get("member_list") if is_list else None,
        interest=audience.get("interest"),
        competence=audience.get("competence"),
        is_finished=is_finished,
        is_server_down=not is_finished and outages.mail_server().is_down,
        deliveries=sorted(deliveries, key=lambda each: (STATES.index(each.state), -each.count)),
    )
