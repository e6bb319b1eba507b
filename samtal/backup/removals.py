"""Saves the erasures, opt-outs and revocations of the data that a restore is about to replace.

A removal is anything that a restore must not take back: an erasure of a person, an opt-out, by
which a person refuses mail or other contact, or a revocation of a passkey, a canvass link or a
connection. A canvass link lets volunteers report from the doors, and a connection is another
system's access to the API. A blind index is a keyed hash of a detail such as an e-mail address, by
which an erased person is recognised. A pseudonymised member has had their details replaced with a
code name, for their protection.

Suppose that Monday's backup is restored on Thursday, and that Anna was erased on Tuesday. The
backup would bring her back. `save` therefore reads the removals from Thursday's data, "the replaced
data", and the module `repeat_removals` repeats them in the restored data. In between, they are in
an encrypted file in the data folder, so that they survive a failed restore.

An erased person leaves a row behind, but a deleted passkey, signature or picture does not. For
those, we save what still exists, and afterwards remove whatever else the backup has.
"""

import os
from contextlib import suppress
from datetime import datetime
from typing import NamedTuple, NotRequired, TypedDict
from uuid import UUID

import click
from cryptography.fernet import InvalidToken
from sqlalchemy import select

from infra.config import Config
from infra.domain.pictures import Picture
from infra.events.feed_table import FeedHead
from infra.security.encryption import Cipher
from samtal.backup import connections, opt_outs
from samtal.backup.archive import move
from samtal.installation.migrate import open_database
from services.access.links.canvasses import CanvassLink, valid_link_condition
from services.access.sign_in.passkeys import Passkey
from services.membership.joining.petitions.models import Signature
from services.membership.joining.prospects.models import DELETED, WITHDRAWN, Prospect
from services.membership.member_details.erased_people import ErasedIndex
from services.membership.member_details.index_keys import LATEST_KEYS
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of

FILE = "removals"

PICTURE_SERVICES = ("membership", "campaign")


class SavedIndex(NamedTuple):
    """An ErasedIndex as JSON values. Such a blind index keeps an erased person out of imports."""

    id: str
    blind_index: str
    new_from: str
    unit: str
    identified_by: str | None
    was_pseudonymised: bool
    had_personal_number: bool = False


class Removals(TypedDict):
    """What `save` has read from the replaced data. Ids and times are strings, for JSON."""

    # The history of the replaced data. `created_at` also identifies the installation.
    created_at: str
    backed_up_at: str | None
    restored_at: str | None

    # What had been removed.
    members: dict[str, tuple[str, str | None]]
    """The day and reason of each erased member's departure, by id.

    A pseudonymised member has not left, so the reason is None and the day is not used.
    """
    prospects: list[str]
    """The ids of the erased prospects."""
    indexes: list[tuple[str, str, str, str, str | None, bool]]
    """The fields of each SavedIndex."""
    index_keys: str | None
    """The encrypted keys with which `indexes` were hashed, or None if nothing was ever indexed."""
    recorded_opt_outs: opt_outs.Saved
    """The opt-outs that officers and systems had recorded in the register."""
    choices: opt_outs.Saved | None
    """What people had turned off in the mail service, or None if its data was unreadable."""

    ended_links: NotRequired[dict[str, str]]
    """The end of each canvass link that had ended but was not revoked, by id."""

    # What still existed.
    signatures: list[str]
    """The ids of the petitions' remaining signatures."""
    pictures: dict[str, dict[str, str]]
    """For each service whose data was readable, each picture's version by its owner's id."""
    valid_keys: list[str]
    """The ids of the passkeys and of the valid canvass links."""
    connections: connections.Fingerprints


def save(settings: Config) -> None:
    """Write the present data's removals to FILE, before a restore replaces that data."""
    try:
        removals = _read(settings)
    except click.ClickException as error:
        raise click.ClickException(
            f"Nothing was restored, because the erasures cannot be read ({error.message}): "
            "restore into an empty installation."
        ) from error
    draft = settings.home / f"{FILE}.new"
    with draft.open("wb") as file:
        file.write(Cipher(settings.secrets.data_keys).encrypt(removals))
        file.flush()
        os.fsync(file.fileno())
    move(draft, settings.home / FILE)


def _read(settings: Config) -> Removals:
    with open_database(settings, "access") as database, database.read_only() as session:
        valid_ids = session.scalars(
            select(Passkey.id).union(select(CanvassLink.id).where(valid_link_condition()))
        ).all()
        ended = select(CanvassLink).filter_by(revoked_at=None).where(~valid_link_condition())
        ended_links = {str(link.id): link.until.isoformat() for link in session.scalars(ended)}
        fingerprints = connections.read(session)
    erased = select(Member.id, Member.left_on, Member.departure_reason).filter_by(status="erased")
    # A prospect who joined loses the link to the member when that member is erased.
    erased_member_condition = (Prospect.status == "joined") & Prospect.member_id.is_(None)
    prospects = select(Prospect.id).where(
        Prospect.status.in_((DELETED, WITHDRAWN)) | erased_member_condition
    )
    with open_database(settings, "membership") as database, database.read_only() as session:
        head = session.scalars(select(FeedHead)).one()
        index_keys = session.scalar(LATEST_KEYS)
        return Removals(
            created_at=head.created_at.isoformat(),
            backed_up_at=head.backed_up_at.isoformat() if head.backed_up_at else None,
            restored_at=head.restored_at.isoformat() if head.restored_at else None,
            members={
                str(merged_id): (str(member.left_on), member.departure_reason)
                for member in session.execute(erased).all()
                for merged_id in merged_ids_of(session, member.id)
            },
            # Plain tuples, because the JSON encoder does not accept a NamedTuple.
            indexes=[(*_as_saved(index),) for index in session.scalars(select(ErasedIndex))],
            index_keys=index_keys.decode() if index_keys else None,
            prospects=[str(prospect_id) for prospect_id in session.scalars(prospects)],
            signatures=[
                str(signature_id) for signature_id in session.scalars(select(Signature.id))
            ],
            pictures=_list_pictures(settings),
            valid_keys=[str(key_id) for key_id in valid_ids],
            ended_links=ended_links,
            connections=fingerprints,
            recorded_opt_outs=opt_outs.read_recorded(settings),
            choices=opt_outs.read_choices(settings),
        )


def _as_saved(index: ErasedIndex) -> SavedIndex:
    return SavedIndex(
        id=str(index.id),
        blind_index=index.blind_index.hex(),
        new_from=str(index.new_from),
        unit=index.unit,
        identified_by=index.identified_by,
        was_pseudonymised=index.was_pseudonymised,
        had_personal_number=index.had_personal_number,
    )


def _list_pictures(settings: Config) -> dict[str, dict[str, str]]:
    pictures = {}
    for service in PICTURE_SERVICES:
        # A damaged database may be the very reason for the restore.
        with (
            suppress(click.ClickException),
            open_database(settings, service) as database,
            database.read_only() as session,
        ):
            rows = session.execute(select(Picture.id, Picture.version))
            pictures[service] = {str(picture.id): picture.version for picture in rows}
    return pictures


def latest_known_backup(removals: Removals) -> datetime:
    """Return the time of the latest backup that the replaced data has taken or was restored from.

    Taking a backup records its time in the data, so a later backup was taken of other data. What
    was created after this time may therefore be missing without having been removed.
    """
    return datetime.fromisoformat(removals["backed_up_at"] or removals["created_at"])


def descends_from_backup(removals: Removals, taken_at: datetime) -> bool:
    """Whether the backup was taken of the replaced data, and no restore has happened since.

    Only then is the replaced data sure to have every removal that was made after the backup.
    """
    last_restored_at = datetime.fromisoformat(removals["restored_at"] or removals["created_at"])
    return last_restored_at <= taken_at <= latest_known_backup(removals)


def load(settings: Config) -> Removals | None:
    path = settings.home / FILE
    try:
        return Cipher(settings.secrets.data_keys).decrypt_as(Removals, path.read_bytes())
    except FileNotFoundError:
        return None
    except InvalidToken as error:
        raise click.ClickException(
            f"The data key does not decrypt {path}: use the keys of the last attempt, or delete it."
        ) from error


def parse_ids(saved: list[str]) -> set[UUID]:
    return set(map(UUID, saved))
