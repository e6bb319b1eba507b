"""Gives the members of a survey's sample their links, and records their anonymous answers.

A link's token is signed for one wave and one unit, and names no member. An answer is added to that
unit's `Tally`, and the token's hash is stored separately, so that the link works only once.
"""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import AnswerLink, AnswerLinks, AnswerLinksRequest
from infra.core.errors import Conflict, NotFound
from infra.database import insert_ignore
from infra.database.queries import get_row
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from services.membership.member_details.vault import Vault
from services.membership.panel.models import SampledMember, Tally, UsedToken, Wave
from services.membership.panel.schemas import PanelRequest
from services.membership.panel.tokens import claimed_wave, hash_token, new_token, signed_unit


def create_answer_links(session: Session, vault: Vault, request: AnswerLinksRequest) -> AnswerLinks:
    """Return a link for each requested member in the survey's sample, or none if it has closed.

    Every call creates new links that each allow an answer, so send a member only one link.
    """
    wave = get_row(session, Wave, request.question_id)
    if wave.is_over(clock.today()):
        return AnswerLinks(links=[])
    query = select(SampledMember).where(
        SampledMember.wave_id == wave.id, SampledMember.member_id.in_(request.member_ids)
    )
    links = []
    for drawn in session.scalars(query.order_by(SampledMember.member_id)):
        token = new_token(vault, wave.id, drawn.unit)
        path = f"{ADDRESSES['answer']}#p={token}"
        links.append(AnswerLink(member_id=drawn.member_id, path=path))
    return AnswerLinks(links=links)


def record_answer(session: Session, vault: Vault, request: PanelRequest) -> None:
    """Store a survey answer. Each token works once, and only while the survey round is open.

    Attempts are not rate-limited, because a token's 128-bit signature cannot be guessed.
    """
    wave_id, unit = _verify(session, vault, request.token)
    # Read the wave after taking this lock, which a transaction that closes the wave holds.
    tally = session.get_one(Tally, (wave_id, unit), with_for_update=True)
    is_open = session.get_one(Wave, wave_id).is_open(clock.today())
    used = UsedToken(wave_id=wave_id, digest=hash_token(request.token))
    if not is_open or not insert_ignore(session, UsedToken, [used], returning="digest"):
        # Use one message for both cases, so that the error does not reveal whether the member has
        # answered.
        raise Conflict("panel_token_unusable", "The token has been used, or its wave is not open.")
    tally.add(request)


def is_usable(session: Session, vault: Vault, token: str) -> bool:
    """Return whether an answer with this token would be accepted. Nothing is stored."""
    wave_id, _ = _verify(session, vault, token)
    used = select(UsedToken).filter_by(wave_id=wave_id, digest=hash_token(token))
    return session.get_one(Wave, wave_id).is_open(clock.today()) and not session.scalar(used)


def _verify(session: Session, vault: Vault, token: str) -> tuple[UUID, str]:
    """Return the wave and the unit for which the token was signed, or raise NotFound."""
    wave_id = claimed_wave(token)
    # The token does not name its unit, so each unit's signature is tried.
    units = session.scalars(select(Tally.unit).where(Tally.wave_id == wave_id)).all()
    unit = signed_unit(vault, token, units) if units else None
    if wave_id is None or unit is None:
        raise NotFound("There is no such token.")
    return wave_id, unit
