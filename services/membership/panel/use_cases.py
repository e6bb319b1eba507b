import secrets
from collections.abc import Mapping
from datetime import date
from hashlib import sha256
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one, matches_request
from infra.database.queries import get_row
from infra.errors import Conflict, NotFound, invalid
from infra.events import outbox
from infra.validation.date_checks import check_not_before
from services.membership.panel.models import Drawn, Invitation, Tally, Wave
from services.membership.panel.publication import answers_to_publish
from services.membership.panel.schemas import PanelRequest, WaveRequest


def plan_wave(session: Session, request: WaveRequest) -> tuple[Wave, bool]:
    def check() -> None:
        if request.closes_on < clock.today():
            raise invalid("closes_on", "The day is in the past. Use today's date or a later one.")
        check_not_before("closes_on", request.closes_on, request.opens_on, "the wave opens")

    return create_one(
        session,
        Wave(**vars(request)),
        check=check,
        is_replay=lambda wave: matches_request(wave, request),
    )


def record_answer(session: Session, request: PanelRequest) -> None:
    """Store an answer. A token can be used once, and only while its wave is open.

    Attempts are not rate-limited, because a 256-bit token cannot be guessed.
    """
    invitation = session.get(Invitation, hash_token(request.token), with_for_update=True)
    if invitation is None:
        raise NotFound("There is no such token.")
    wave = session.get_one(Wave, invitation.wave_id)
    if invitation.used or not wave.is_open(clock.today()):
        # Use one message for both cases, so that the error does not reveal whether the member has
        # answered.
        raise Conflict("The token has been used, or its wave is not open.")
    invitation.used = True
    session.get_one(Tally, (wave.id, invitation.unit), with_for_update=True).add(request)


def close_wave(session: Session, wave_id: UUID) -> Wave:
    """Close a survey wave and publish its answers. This function is idempotent."""
    wave = get_row(session, Wave, wave_id, lock=True)
    if wave.closed_on is None:
        _close(session, wave)
    return wave


def close_finished_wave(session: Session, today: date) -> bool:
    """Close one open survey wave whose last day has passed. Return False if there is none.

    Several processes can run this at once without blocking each other.
    """
    finished = select(Wave).where(Wave.closed_on.is_(None), Wave.closes_on < today)
    wave = session.scalars(finished.limit(1).with_for_update(skip_locked=True)).one_or_none()
    if wave is not None:
        _close(session, wave)
    return wave is not None


def hash_token(token: str) -> bytes:
    """Hash the token with SHA-256. A random 256-bit token needs no salt."""
    return sha256(token.encode()).digest()


def export_panel(session: Session, _vault: object, member_id: UUID) -> list[Mapping[str, object]]:
    """Return the survey waves that the member was invited to.

    Answers are anonymous, so they cannot be exported.
    """
    query = select(Wave).join(Drawn).where(Drawn.member_id == member_id).order_by(Wave.opens_on)
    return [
        {"panel_wave": wave.name, "opens_on": wave.opens_on.isoformat()}
        for wave in session.scalars(query)
    ]


def erase_panel(session: Session, member_id: UUID) -> None:
    session.execute(delete(Drawn).where(Drawn.member_id == member_id))


def _close(session: Session, wave: Wave) -> None:
    wave.closed_on = clock.today()
    # Lock invitations before tallies, as `record_answer` does, to avoid a deadlock.
    session.execute(update(Invitation).where(Invitation.wave_id == wave.id).values(used=True))
    query = select(Tally).where(Tally.wave_id == wave.id).order_by(Tally.unit)
    tallies = session.scalars(query.with_for_update()).all()
    events = answers_to_publish(wave.id, {tally.unit: tally.answers for tally in tallies})
    for tally in tallies:
        tally.answers = []
    secrets.SystemRandom().shuffle(events)
    outbox.append(session, *events)
