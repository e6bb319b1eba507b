"""Shared helpers for the tests of the member panel survey."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

from cryptography.fernet import Fernet
from sqlalchemy import delete

from infra.contracts.recipients import AnswerLinksRequest, AudienceRequest
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.organisation.units import lock_tree
from services.membership.panel.answers import create_answer_links, record_answer
from services.membership.panel.models import Wave
from services.membership.panel.sampling import invite_sample
from services.membership.panel.schemas import InvitationsRequest, PanelRequest, WaveRequest
from services.membership.panel.use_cases import close_wave, plan_wave
from services.membership.register.correspondence.audience import list_audience
from services.membership.register.new_memberships import join_all
from tests.membership.concurrency import locked
from tests.membership.factories.members import Row, clear_published, join_request

TODAY = clock.today()
SIGNER = Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for tokens"))


def seed_members(database: Database, vault: Vault, count: int, unit: str) -> list[UUID]:
    """Create `count` members in the unit, discard their events, and return their ids."""
    with database.transaction() as session:
        requests = [join_request(unit=unit) for _ in range(count)]
        outcomes = join_all(session, lock_tree(session), requests, vault)
        clear_published(session)
    return [outcome.result().value.id for outcome in outcomes]


def create_wave(database: Database, **changes: Any) -> Wave:
    """Create a survey wave that is open today."""
    request = {
        "id": uuid4(),
        "name": "Våren",
        "opens_on": TODAY,
        "closes_on": TODAY + timedelta(days=14),
        "sample": None,
    }
    with database.transaction() as session:
        return plan_wave(session, WaveRequest(**{**request, **changes})).value


def invite(
    database: Database, wave_id: UUID, size: int, seed: int = 1
) -> list[tuple[UUID, str]] | None:
    """Draw a random sample, and return the (member id, token) pairs that mail would get.

    Returns None if the call repeats an earlier invitation request.
    """
    with database.transaction() as session:
        tree = load_tree(session)
        created = invite_sample(
            session, tree, locked(session, Wave, wave_id), InvitationsRequest(seed=seed, size=size)
        )
        draw = created.value
        if not created.is_new:
            return None
        audience = AudienceRequest(units=["SE"], draw_id=draw.id)
        ids = list_audience(session, tree, audience).reachable
        assert len(ids) == draw.invited
    with database.transaction() as session:
        session.execute(delete(OutboxRow).where(OutboxRow.name == "panel_sample_drawn"))
    return links_of(database, wave_id, ids)


def links_of(database: Database, wave_id: UUID, member_ids: list[UUID]) -> list[tuple[UUID, str]]:
    request = AnswerLinksRequest(question_id=wave_id, member_ids=member_ids)
    with database.read_only() as session:
        links = create_answer_links(session, SIGNER, request).links
    return [(link.member_id, link.path.removeprefix("/svara#p=")) for link in links]


def draw_tokens(database: Database, wave_id: UUID, size: int, seed: int = 1) -> list[str]:
    """Invite a random sample of members to the survey, and return their tokens."""
    invitations = invite(database, wave_id, size, seed)
    assert invitations is not None
    return [token for _, token in invitations]


def answer_fields(**changes: Any) -> Row:
    """Return the fields of a valid panel answer, with `changes` applied."""
    answers = {
        "participated": True,
        "rewarding": 4,
        "voice_matters": 5,
        "influence_local": 3,
        "influence_regional": 2,
        "influence_national": 1,
    }
    return {**answers, **changes}


def submit_answer(database: Database, token: str, **changes: Any) -> None:
    """Submit a survey answer using an invitation token."""
    with database.transaction() as session:
        record_answer(session, SIGNER, PanelRequest(token=token, **answer_fields(**changes)))


def end_wave(database: Database, wave_id: UUID) -> Wave:
    with database.transaction() as session:
        return close_wave(session, locked(session, Wave, wave_id))


def closing_on(day: date) -> Row:
    """Return `opens_on` and `closes_on` for a survey wave that closes on `day`."""
    return {"opens_on": day - timedelta(days=3), "closes_on": day}
