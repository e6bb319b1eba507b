"""Repeats the opt-outs from mail and calls, also those that came in an imported file."""

from datetime import datetime
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.domain.organisation.merges import with_duplicates
from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored
from samtal.backup.removals.merges import read_duplicates
from samtal.installation.migrate import open_database
from services.mail.preferences.preferences import (
    Choice,
    MergedPerson,
    OptOutData,
    apply_opt_outs,
)
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.contact_flags import (
    RECORDED_CHANNELS,
    OptOut,
    record_opt_outs,
)
from services.membership.member_details.member import Member

CHOICES_PER_BATCH = 500

Saved = list[tuple[str, str, str]]
"""The person's id, the channel and the time of each opt-out."""


def _read_recorded(session: Session, _: Cipher) -> Saved:
    """Read the opt-outs that others have recorded, which the mail service may not have yet."""
    duplicates = read_duplicates(session)
    opt_outs = session.scalars(select(OptOut).where(OptOut.channel.in_(RECORDED_CHANNELS)))
    return [
        (str(person_id), opt_out.channel, str(opt_out.recorded_at))
        for opt_out in opt_outs
        for person_id in (opt_out.member_id, *duplicates.get(opt_out.member_id, ()))
    ]


def _repeat_recorded(restored: Restored, recorded: Saved) -> None:
    session = restored.session
    for opt_out in _parse(recorded, _list_people(session)):
        stored = session.get(OptOut, (opt_out.member_id, opt_out.channel))
        if stored is None or stored.recorded_at < opt_out.recorded_at:
            record_opt_outs(session, [(opt_out.member_id, opt_out.channel)], opt_out.recorded_at)
            restored.outcome.repeated += 1


def _read_choices(session: Session, _: Cipher) -> Saved:
    """Read what people have turned off."""
    query = select(Choice.person_id, Choice.name, Choice.changed_at).where(~Choice.wanted)
    targets = set(session.scalars(select(MergedPerson.into_id)))
    saved: Saved = []
    for person_id, name, changed_at in session.execute(query).all():
        ids = {person_id}
        if person_id in targets:  # The backup may know them as a duplicate or a prospect.
            ids = with_duplicates(session, MergedPerson, ids)
        saved += [(str(known_id), name, str(changed_at)) for known_id in ids]
    return saved


def _repeat_choices(restored: Restored, choices: Saved) -> None:
    """Repeat the choices of the people whom the restored register has. Later choices are kept."""
    with (
        open_database(restored.settings, "membership") as database,
        database.read_only() as session,
    ):
        people = _list_people(session)
    count = select(func.count()).select_from(Choice).where(~Choice.wanted)
    count_before = restored.session.scalars(count).one()
    for chunk in in_chunks(_parse(choices, people), CHOICES_PER_BATCH):
        apply_opt_outs(restored.session, chunk)
    restored.outcome.repeated += restored.session.scalars(count).one() - count_before


def _list_people(session: Session) -> set[UUID]:
    members = select(Member.id).where(Member.status != "erased")
    prospects = select(Prospect.id).where(Prospect.personal.is_not(None))
    return set(session.scalars(members.union(prospects)))


def _parse(saved: Saved, people: set[UUID]) -> list[OptOutData]:
    return [
        OptOutData(
            member_id=UUID(person_id), channel=channel, recorded_at=datetime.fromisoformat(at)
        )
        for person_id, channel, at in saved
        if UUID(person_id) in people
    ]


KINDS = (
    Kind(
        "recorded_opt_outs",
        "opt-outs recorded by officers or systems",
        "membership",
        _read_recorded,
        _repeat_recorded,
    ),
    Kind("choices", "mail or calls turned off", "mail", _read_choices, _repeat_choices),
)
