"""Finds who has been summoned to a meeting, and must therefore hear if it is moved or cancelled."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select

from infra.contracts.occasions import OccasionDetails, Participants
from infra.database import Database
from services.mail.lookups import Lookups
from services.mail.messages.deliveries import SENDING, Delivery
from services.mail.messages.models import Message

MAY_HAVE_ARRIVED = (SENDING, "sent", "unknown")
"""A summons that still waits is written when it is sent, and needs no correction."""


def find_summoned(
    database: Database,
    lookups: Lookups,
    meeting: OccasionDetails,
    participants: Participants,
    among: Collection[UUID] | None = None,
) -> set[UUID]:
    """Return those who were mailed a summons that names the meeting, whether or not they signed up.

    Somebody who has left the board since is told nothing more about its meetings.
    """
    if not meeting.is_formal:
        return set()
    query = select(Delivery.addressee_id).join(Message, Message.id == Delivery.message_id)
    query = query.where(
        Message.is_summons,
        Message.about_id.in_([meeting.id, *participants.earlier_ids]),
        Delivery.state.in_(MAY_HAVE_ARRIVED),
    )
    if among is not None:
        query = query.where(Delivery.addressee_id.in_(among))
    with database.read_only() as session:
        summoned = {person_id for person_id in session.scalars(query) if person_id}
    if meeting.board_only:
        board = {"units": [meeting.unit], "member_list": "board"}
        return set(lookups.still_in_audience(board, summoned))
    return summoned
