import click

from infra import config
from infra.localisation import clock
from services.mail.sending.local_mailbox import newest_messages


@click.command("mailbox")
@click.option("--to", "address", metavar="ADDRESS", help="Only the messages to this address.")
@click.option("--limit", type=click.IntRange(1), default=5, show_default=True, help="How many.")
def command(address: str | None, limit: int) -> None:
    """Print the newest messages of the local mailbox, the newest last.

    Without a mail server, invitations and sign-in codes are delivered to this mailbox. Pass each
    message only to its recipient.
    """
    folder = config.load().home / "mailbox"
    try:
        messages = newest_messages(folder, address, limit)
    except OSError as error:
        raise click.ClickException(
            f"{folder} cannot be read: {error.strerror}. Run this as the user that runs mail."
        ) from None
    if not messages:
        raise click.ClickException(
            f"{folder} has no {'such message' if address else 'messages'} yet. If mail runs "
            "elsewhere, run this there."
        )
    for message in reversed(messages):
        sent_at = message.sent_at.astimezone(clock.TIME_ZONE)
        heading = f"To: {message.to}\nDate: {sent_at:%Y-%m-%d %H:%M}\nSubject: {message.subject}"
        click.secho(heading, bold=True)
        click.echo(f"\n{message.text.strip()}\n")
