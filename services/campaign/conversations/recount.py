"""Counts conversations from the stored reports, for `samtal verify`."""

from datetime import date

from sqlalchemy import Select, func, select

from services.campaign.conversations.models import Conversation


def select_conversations() -> Select[date, str, str, int]:
    """Select the number of conversations by day, unit and arena, earliest first."""
    key = (Conversation.held_on, Conversation.unit, Conversation.arena)
    query = select(*key, func.sum(Conversation.count)).where(Conversation.voided_at.is_(None))
    return query.group_by(*key).order_by(Conversation.held_on)
