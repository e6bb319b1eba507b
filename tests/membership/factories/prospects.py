"""Helpers that build prospect requests and stored prospects for tests."""

from datetime import UTC, date, datetime
from itertools import count
from typing import Any
from uuid import UUID, uuid4

from infra.database import Created, Database, Updated
from services.membership.joining.prospects.asks import RecruitmentContact, record_ask
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import get_prospect
from services.membership.joining.prospects.schemas import AskRequest, ProspectRequest
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree

CONSENT = datetime(2024, 3, 1, 12, tzinfo=UTC)
CONSENT_DAY = date(2024, 3, 1)
NUMBERS = count(1)
"""A counter for unique first names, so that test prospects are not deduplicated."""


def prospect_request(**changes: Any) -> ProspectRequest:
    """Build a ProspectRequest with `changes` applied."""
    request = {
        "id": uuid4(),
        "unit": "1280",
        "consent_at": CONSENT,
        "source": "conversation",
        "interests": [],
        "conversation_id": None,
        "activity_id": None,
        "name": f"Nyfiken{next(NUMBERS)} Nilsson",
        "email": "nyfiken@example.se",
        "phone": "0701234567",
        "union": None,
        "birth_year": None,
    }
    return ProspectRequest(**{**request, **changes})


def create_prospect(database: Database, vault: Vault, **changes: Any) -> Prospect:
    """Register a prospect and return it."""
    with database.transaction() as session:
        tree = lock_tree(session)
        return register_prospect(session, tree, prospect_request(**changes), vault).value


def ask_request(asked_on: date, **changes: Any) -> AskRequest:
    """Build an AskRequest with `changes` applied."""
    request = {"id": uuid4(), "asked_on": asked_on, "by": "1", "answer": None}
    return AskRequest(**{**request, **changes})


def ask_prospect(
    database: Database, prospect_id: UUID, asked_on: date, **changes: Any
) -> Created[RecruitmentContact]:
    """Record that the prospect was asked to join."""
    with database.transaction() as session:
        return record_ask(
            session, get_prospect(session, prospect_id, lock=True), ask_request(asked_on, **changes)
        )


def decline_prospect(database: Database, prospect_id: UUID, on: date) -> Updated[Prospect]:
    """Record that the prospect declined."""
    with database.transaction() as session:
        prospect = get_prospect(session, prospect_id, lock=True)
        return Updated(prospect, has_changed=prospect.decline(on))


def stored_prospect(database: Database, prospect_id: UUID) -> Prospect:
    """Return the prospect's row, even if it is marked as deleted."""
    with database.read_only() as session:
        prospect = session.get(Prospect, prospect_id)
    assert prospect is not None
    return prospect
