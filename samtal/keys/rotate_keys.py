"""`samtal rotate-keys`: makes old keys useless, for example after they were stolen.

The operator has put a new data key first in SAMTAL_DATA_KEY. The command encrypts everything again
with that key, and then revokes what a holder of the old keys could have forged. Every step can be
repeated, so a run that stops halfway loses nothing, as long as the old key is still listed.
"""

from secrets import token_bytes, token_hex

import click
from cryptography.fernet import InvalidToken
from sqlalchemy import inspect, select, update

from infra import config
from infra.config import Config
from infra.config.secrets import TOKEN_FILE, derive_webhook_keys
from infra.core.errors import Unavailable
from infra.database import Database
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.security.encryption import Cipher
from samtal.backup.target import check_stopped
from samtal.broker.definitions_json import hashed
from samtal.broker.management_api import ManagementApi
from samtal.installation.command_log import record_command
from samtal.installation.migrate import open_database
from samtal.integrations.subscriber_secrets import find_outdated
from samtal.terminal import progress
from services.access.connections.models import Connection
from services.access.webhooks.models import Webhook
from services.campaign.consultations.ballots import BallotBox, rotate_sums
from services.campaign.proposals.authors import rotate_authors
from services.membership.privacy.index_rotation import advance_indexes, next_index_keys
from services.membership.privacy.key_rotation import count_encrypted_rows, rotate_rows


@click.command("rotate-keys")
def command() -> None:
    """Encrypt personal data, ballots and webhook secrets with the first key of SAMTAL_DATA_KEY.

    Under Compose, run scripts/rotate-secrets instead, which also replaces all other secrets.

    \b
    1. Stop the services, and set SAMTAL_DATA_KEY=new,old.
    2. Run this command, and start the services with the same keys.
    3. Remove the old key, when no backup needs it.

    The command also replaces the key for blind indexes, with which Samtal looks people up, and
    the signing key that embedded mode has generated. It locks out subscribers whose secrets come
    from an earlier signing key, and revokes all sessions and invitations. If the command is
    interrupted, run it again.
    """
    settings = config.load(decrypts=True)
    cipher = Cipher(settings.secrets.data_keys)
    with open_database(settings, "membership") as database:
        with database.transaction() as session:
            record_command(session, "rotate_keys")
        count = _rotate_members(database, cipher, "Encrypting")
        # A second pass finds work only if a running service has written with an old key meanwhile.
        late_count = _rotate_members(database, cipher, "Checking")
    if late_count:
        raise click.ClickException(
            "Membership still encrypts with an older key. Stop the services, then run this command "
            "again."
        )
    count += _rotate_campaign(settings, cipher)
    count += _rotate_webhooks(settings)
    has_new_index_key = _rotate_indexes(settings, cipher)
    _sign_everybody_out(settings)
    if settings.broker_api:
        lock_out_subscribers(settings, ManagementApi(settings))
    _discard_generated_signing_key(settings)
    click.echo(
        f"{count} values encrypted again. All use the first key. Keep the older keys for as long "
        "as you keep backups from before the rotation, which cannot be restored without them."
    )
    if has_new_index_key:
        click.echo(
            "The key for blind indexes is replaced. Mailed codes and invitations, and the links "
            "of an open survey round, no longer work."
        )


def _discard_generated_signing_key(settings: Config) -> None:
    """Delete the signing key that embedded mode has generated. The next start generates another."""
    key_file = settings.home / TOKEN_FILE
    if not key_file.exists():
        return
    # A running service has the key in memory. It does not matter who has a database open.
    remedy = "stop it and run this command again, to replace the signing key"
    check_stopped(settings, databases=[], remedy=remedy)
    key_file.unlink()
    click.echo("The signing key is replaced, so earlier tokens no longer work.")


def lock_out_subscribers(settings: Config, management: ManagementApi) -> None:
    """Give random secrets to the subscribers whose secrets were derived from an earlier key.

    Whoever has that key could compute their broker passwords and client secrets. The queues are
    kept for when the subscribers get new settings.
    """
    for user in find_outdated(settings, management):
        name = user["name"]
        with open_database(settings, "access") as database, database.transaction() as session:
            own = update(Connection).filter_by(name=name)
            session.execute(own.values(secret_digest=token_bytes()))
        management.load({"users": [user | {"password_hash": hashed(token_hex())}]})
        management.delete("connections", "username", name)
        click.echo(f"{name} is locked out. Once Samtal runs, samtal doctor says what to do.")


def _sign_everybody_out(settings: Config) -> None:
    """Revoke all sessions and invitations, since a holder of the old keys may have made them.

    The access service refuses those that are older than its database's last restore, so it is
    enough to record a restore now.
    """
    with open_database(settings, "access") as database, database.transaction() as session:
        if inspect(session.connection()).has_table(FeedHead.__tablename__):
            session.execute(update(FeedHead).values(restored_at=clock.now()))


def _rotate_indexes(settings: Config, cipher: Cipher) -> bool:
    """Replace the key for blind indexes. Return False if that was done for this data key before."""
    with open_database(settings, "membership") as database, database.read_only() as session:
        keys = next_index_keys(session, cipher)
    if keys is None:
        return False
    remedy = "stop all services and run this command again, to replace the key for blind indexes"
    check_stopped(settings, ["membership"], remedy)
    with open_database(settings, "membership") as database, database.transaction() as session:
        advance_indexes(session, cipher, keys)
    return True


def _rotate_members(database: Database, cipher: Cipher, title: str) -> int:
    """Re-encrypt the register, under a progress bar's `title`. Return how many values changed."""
    count = 0
    unreadable = 0
    with database.read_only() as session:
        totals = count_encrypted_rows(session)
    with progress() as bars:
        tasks = {name: bars.add_task(f"{title} {name}", total=n) for name, n in totals.items()}
        for chunk in rotate_rows(database, cipher):
            bars.update(tasks[chunk.column], advance=chunk.rows)
            count += chunk.renewed
            unreadable += chunk.unreadable
    if unreadable:
        raise click.ClickException(
            f"No key decrypts {unreadable} rows. Do not remove any key, and add the missing one."
        )
    return count


def _rotate_campaign(settings: Config, cipher: Cipher) -> int:
    with open_database(settings, "campaign") as database, database.transaction() as session:
        if not inspect(session.connection()).has_table(BallotBox.__tablename__):
            return 0
        try:
            return rotate_sums(session, cipher) + rotate_authors(session, cipher)
        except Unavailable as error:
            raise click.ClickException(f"{error} Do not remove any key.") from error


def _rotate_webhooks(settings: Config) -> int:
    """Re-encrypt the webhook secrets in one transaction and return how many changed."""
    count = 0
    unreadable = []
    cipher = Cipher(derive_webhook_keys(settings.secrets.data_keys))
    with open_database(settings, "access") as database, database.transaction() as session:
        if not inspect(session.connection()).has_table(Webhook.__tablename__):
            return 0
        for webhook in session.scalars(select(Webhook).with_for_update()):
            try:
                secret = cipher.rotate(webhook.secret)
            except InvalidToken:
                unreadable.append(webhook.name)
            else:
                count += secret != webhook.secret
                webhook.secret = secret
    if unreadable:
        raise click.ClickException(
            f"No key decrypts the secrets of these webhooks: {', '.join(unreadable)}. Do not "
            "remove any key. If theirs is lost, remove these webhooks and add them again."
        )
    return count
