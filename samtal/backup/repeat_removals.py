"""Repeats, after a restore, the erasures, opt-outs and revocations made since the backup.

`removals.save` has read them from the data that the restore replaced. It saved the passkeys,
links, signatures and pictures that still existed, so we remove whatever else the backup has.

That is only right if the replaced data once had everything that the backup has:

1. Normally, the backup was taken of the replaced data. Every removal is repeated.
2. The backup is newer than all that the replaced data knows of. For example, the operator restores
   Monday's backup, and then Wednesday's over it. Monday's data lacks Tuesday's new passkeys,
   although nobody revoked them, so what was created after `latest_known_backup` is kept.
3. The replaced data was itself restored after the backup, and may have lost removals then.

In the last two cases, pictures are left alone, and the report warns that removals may be missing.
"""

from datetime import datetime
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.domain.organisation.units import load_tree
from infra.domain.pictures import Picture
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.security.encryption import Cipher
from samtal.backup import connections, opt_outs
from samtal.backup.finish_restore import cancel_waiting_erasures
from samtal.backup.removals import (
    PICTURE_SERVICES,
    Removals,
    descends_from_backup,
    latest_known_backup,
    load,
    parse_ids,
)
from samtal.backup.repeat_erasures import (
    repeat_erasures,
    repeat_key_rotations,
)
from samtal.installation.migrate import open_database
from services.access.links.canvasses import CanvassLink, valid_link_condition
from services.access.links.revocations import revoke_tokens
from services.access.sign_in.passkeys import Passkey, remove_passkeys


def reapply(settings: Config, taken_at: datetime) -> str:
    """Repeat the saved removals in the restored data, and return a report for the operator.

    `taken_at` is when the backup was taken.
    """
    later_removals = f"Erasures, opt-outs and resets from {clock.day_of(taken_at)} on"
    removals = load(settings)
    cipher = Cipher(settings.secrets.data_keys)
    with open_database(settings, "membership") as database:
        with database.transaction() as session:
            created_at = session.scalars(select(FeedHead.created_at)).one()
            cancel_waiting_erasures(session)
        # Either no data was replaced, or it belonged to another installation.
        if removals is None or datetime.fromisoformat(removals["created_at"]) != created_at:
            return f"{later_removals} are missing: repeat them."
        with database.transaction() as session:
            converter = repeat_key_rotations(session, cipher, removals["index_keys"])
        erased = repeat_erasures(database, cipher, removals, converter)

    revoked, suspended = _repeat_revocations(settings, removals, taken_at)
    report = [f"People erased again: {erased}. Passkeys and links ended again: {revoked}."]
    report += [
        f"The {label} differs from the backup, and is suspended: give it a new secret."
        for label in suspended
    ]
    report += _repeat_opt_outs(settings, removals)
    # There is no converter if the backup and the replaced data rotated their keys separately.
    has_same_key_history = converter is not None
    if has_same_key_history and descends_from_backup(removals, taken_at):
        report += _delete_removed_pictures(settings, removals)
    else:
        report.append(
            f"{later_removals} may be missing: the replaced data was older, or itself restored."
        )
    return "\n".join(report)


def _repeat_revocations(
    settings: Config, removals: Removals, taken_at: datetime
) -> tuple[int, list[str]]:
    """Return how many passkeys and links were revoked, and what connections were suspended."""
    known_until = latest_known_backup(removals)
    with open_database(settings, "access") as database, database.transaction() as session:
        revoked = _end_links(session, removals.get("ended_links", {}))
        revoked += _revoke_passkeys_and_links(
            session, parse_ids(removals["valid_keys"]), known_until
        )
        # A connection or webhook whose secret differs from the backup's is suspended.
        suspended = connections.reapply(
            session, removals["connections"], knows_backup=taken_at <= known_until
        )
    return revoked, suspended


def _end_links(session: Session, ends_by_id: dict[str, str]) -> int:
    """End again the links that were ended early, and return how many.

    Revoking them would lose the reports that their phones have not sent.
    """
    valid = session.scalars(select(CanvassLink).where(valid_link_condition()))
    ended = [link for link in valid if str(link.id) in ends_by_id]
    for link in ended:
        link.until = datetime.fromisoformat(ends_by_id[str(link.id)])
    session.flush()
    return len(ended)


def _revoke_passkeys_and_links(session: Session, valid: set[UUID], known_until: datetime) -> int:
    """Revoke again the passkeys and canvass links that were revoked after the backup.

    `valid` has the ids that still worked in the replaced data. That data may never have had those
    that were created after `known_until`, so they are kept. Returns the number revoked.
    """
    passkeys = select(Passkey.id).where(Passkey.created_at <= known_until)
    removed = set(session.scalars(passkeys)) - valid
    owners_before = set(session.scalars(select(Passkey.member_id)))
    remove_passkeys(session, Passkey.id.in_(removed))
    links = select(CanvassLink).where(CanvassLink.created_at <= known_until, valid_link_condition())
    ended = [link for link in session.scalars(links) if link.id not in valid]
    for link in ended:
        link.revoked_at = clock.now()
    # A member who lost all passkeys was reset, which also revokes their calendar and mail links.
    owners_after = set(session.scalars(select(Passkey.member_id)))
    for member_id in owners_before - owners_after:
        revoke_tokens(session, load_tree(session), member_id, "account")
    return len(removed) + len(ended)


def _repeat_opt_outs(settings: Config, removals: Removals) -> list[str]:
    """Turn off the mail and calls that people have declined. Return any warning."""
    opt_outs.reapply(settings, removals["recorded_opt_outs"], removals["choices"] or [])
    were_choices_unreadable = removals["choices"] is None
    if were_choices_unreadable:
        return ["People who unsubscribed may get mail again: their choices could not be read."]
    return []


def _delete_removed_pictures(settings: Config, removals: Removals) -> list[str]:
    """Delete the pictures that were removed or replaced after the backup. Return any warning.

    A picture has no time of creation to compare with `latest_known_backup`. Call this only if the
    replaced data descends from the backup, or it would delete pictures that nobody has removed.
    """
    for service, kept in removals["pictures"].items():
        with open_database(settings, service) as database, database.transaction() as session:
            for picture in session.execute(select(Picture.id, Picture.version)).all():
                if kept.get(str(picture.id)) != picture.version:
                    session.execute(delete(Picture).filter_by(id=picture.id))
    was_a_database_unreadable = len(removals["pictures"]) < len(PICTURE_SERVICES)
    if was_a_database_unreadable:
        return ["Removed pictures may be back: the replaced data was damaged."]
    return []
