"""Sample data and helpers for the conversation tests."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import uuid4

from sqlalchemy.orm import Session

from infra.domain.organisation import units
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.use_cases import log_conversation

Row = dict[str, Any]

DAY = date(2025, 5, 6)


def conversation_request(**changes: Any) -> ConversationRequest:
    """Build a report request with a new id."""
    request = ConversationRequest(
        id=uuid4(),
        unit="1280",
        arena="door",
        held_on=DAY,
        count=3,
        campaign_id=None,
        topics=["skola"],
        logged_by="1",
        workplace=None,
    )
    return replace(request, **changes)


def make_conversation(session: Session, **changes: Any) -> Conversation:
    """Log a new conversation report."""
    created = log_conversation(session, units.load_tree(session), conversation_request(**changes))
    assert created.is_new
    return created.value
