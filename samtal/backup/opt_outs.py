"""Reads the opt-outs from mail and calls before a restore, and repeats them after it."""

from datetime import datetime
from uuid import UUID

import click
from sqlalchemy import select

from infra.config import Config
from infra.core.chunks import in_chunks
from infra.domain.organisation.merges import with_duplicates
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


def read_recorded(settings: Config) -> Saved:
    """Read the opt-outs that others have recorded, which the mail service may not have yet."""
    query = select(OptOut).where(OptOut.channel.in_(RECORDED_CHANNELS))
    with open_database(settings, "membership") as database, database.read_only() as session:
        rows = session.scalars(query)
        return [
            (str(opt_out.member_id), opt_out.channel, str(opt_out.recorded_at)) for opt_out in rows
        ]


def read_choices(settings: Config) -> Saved | None:
    """Read what people have turned off. Returns None if the mail service's data is damaged."""
    query = select(Choice.person_id, Choice.name, Choice.changed_at).where(~Choice.wanted)
    try:
        with open_database(settings, "mail") as database, database.read_only() as session:
            targets = set(session.scalars(select(MergedPerson.into_id)))
            saved: Saved = []
            for person_id, name, changed_at in session.execute(query).all():
                ids = {person_id}
                if person_id in targets:  # The backup may know them as a duplicate or a prospect.
                    ids = with_duplicates(session, MergedPerson, ids)
                saved += [(str(known_id), name, str(changed_at)) for known_id in ids]
            return saved
    except click.ClickException:
        return None


def reapply(settings: Config, recorded: Saved, choices: Saved) -> None:
    """Repeat the opt-outs of the people whom the restored register has. Later choices are kept."""
    members = select(Member.id).where(Member.status != "erased")
    prospects = select(Prospect.id).where(Prospect.personal.is_not(None))
    with open_database(settings, "membership") as database, database.transaction() as session:
        people = set(session.scalars(members.union(prospects)))
        for opt_out in _parse(recorded, people):
            stored = session.get(OptOut, (opt_out.member_id, opt_out.channel))
            if stored is None or stored.recorded_at < opt_out.recorded_at:
                record_opt_outs(
                    session, [(opt_out.member_id, opt_out.channel)], opt_out.recorded_at
                )
    with open_database(settings, "mail") as database, database.transaction() as session:
        for chunk in in_chunks(_parse(choices, people), CHOICES_PER_BATCH):
            apply_opt_outs(session, chunk)


def _parse(saved: Saved, people: set[UUID]) -> list[OptOutData]:
    return [
        OptOutData(
            member_id=UUID(person_id), channel=channel, recorded_at=datetime.fromisoformat(at)
        )
        for person_id, channel, at in saved
        if UUID(person_id) in people
    ]
