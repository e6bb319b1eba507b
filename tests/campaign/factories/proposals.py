"""Helpers for the tests of proposals."""

from uuid import UUID

from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from infra.validation.query_strings import Paging
from services.campaign.known_members import CurrentMember
from services.campaign.proposals import queries, submissions
from services.campaign.proposals.schemas import (
    DoorProposalRequest,
    ProposalRequest,
    ProposalResponse,
    ProposalsQuery,
)
from tests.campaign.factories.organisation import ANNA, CONFIRMED_AT
from tests.support.process import DATA_KEY

CIPHER = Cipher([DATA_KEY])


def officer(unit: str = "1280") -> Caller:
    return Caller("officer", frozenset({"campaign:write"}), unit, expires=0)


def propose(session: Session, text: str = "Mindre klasser.", author: UUID = ANNA) -> UUID:
    """Store a proposal from a member of a club in branch 1280, and return its id."""
    member = CurrentMember(author, "1280-rosengard", CONFIRMED_AT)
    request = ProposalRequest(topic="skola", text=text)
    return submissions.receive_from_member(
        session, load_tree(session), CIPHER, member, request
    ).value.id


def propose_at_door(session: Session, text: str = "Senare bussar.", unit: str = "1280") -> UUID:
    """Store a proposal from the doors, and return its id."""
    request = DoorProposalRequest(unit=unit, topic="skola", text=text)
    return submissions.receive_from_doors(session, load_tree(session), request).value.id


def listed_proposals(
    session: Session, unit: str = "1280", view: str = "waiting"
) -> list[ProposalResponse]:
    query = ProposalsQuery(unit=unit, view=view)
    return [*queries.list_proposals(session, load_tree(session), query).items]


def own_proposals(
    session: Session, member_id: UUID = ANNA, cipher: Cipher = CIPHER
) -> list[ProposalResponse]:
    return [*queries.list_own(session, load_tree(session), cipher, member_id, Paging()).items]
