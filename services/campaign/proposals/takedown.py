"""Takes a consultation's texts down, together with the proposals that they were made from."""

from sqlalchemy.orm import Session

from infra.domain.takedowns import REMOVED
from infra.programme.tree import Tree
from infra.security.encryption import Cipher
from services.campaign.consultations.models import Consultation
from services.campaign.consultations.schedule import close_early
from services.campaign.consultations.use_cases import take_down_texts, withdraw_consultation
from services.campaign.proposals.upkeep import release_proposals, take_down_statements


def take_down_consultation(
    session: Session, tree: Tree, cipher: Cipher, consultation: Consultation, part: str
) -> None:
    """Overwrite a part of a locked consultation. The part `all` also ends it."""
    statements = take_down_texts(consultation, part)
    take_down_statements(session, consultation.unit, statements)
    if part == "all":
        _end(session, tree, cipher, consultation)


def _end(session: Session, tree: Tree, cipher: Cipher, consultation: Consultation) -> None:
    """Close an open consultation, which keeps its result, or withdraw one that never opened.

    If the closing time has passed, no answers are accepted, and the job counts the ballots.
    """
    if consultation.status == "open":
        close_early(session, tree, cipher, consultation)
    elif consultation.status in ("draft", "planned", "withdrawn"):
        withdraw_consultation(session, consultation, REMOVED)
        release_proposals(session, consultation)
