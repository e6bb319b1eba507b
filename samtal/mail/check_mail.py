"""`samtal check-mail`: shows whether the mail server accepts Samtal's mail."""

from email import policy, utils
from email.message import EmailMessage

import click

from infra import config
from infra.config.mail_settings import ASCII_ADDRESS
from infra.localisation import clock
from services.mail.sending.transports import (
    RELAYED,
    Envelope,
    ServerDown,
    mailbox_path,
    open_transport,
)

TIMEOUT_SECONDS = 20


@click.command("check-mail")
@click.argument("address")
def command(address: str) -> None:
    """Send a test message to ADDRESS, directly to the mail server."""
    settings = config.load()
    sender = settings.mail.sender
    if not ASCII_ADDRESS.fullmatch(address):
        raise click.BadParameter("Write it as name@party.example.", param_hint="ADDRESS")
    if mailbox_path(settings):
        raise click.ClickException("Samtal has no mail server: run scripts/install to connect one.")
    message = EmailMessage(policy.SMTP)
    message["From"] = sender
    message["To"] = address
    message["Subject"] = "Samtal can send mail"
    message["Date"] = utils.format_datetime(clock.now())
    message["Message-ID"] = utils.make_msgid(domain=sender.domain)
    message.set_content(f"This is a test from Samtal at {settings.public_base_url}.")
    envelope = Envelope(sender.addr_spec, address, message.as_bytes())
    try:
        with open_transport(settings, TIMEOUT_SECONDS) as transport:
            outcome = transport.send(envelope, begin=lambda: True)
    except ServerDown as error:
        login = "refused the login" in str(error)
        remedy = "user name and password" if login else "mail server's name, port and login"
        raise click.ClickException(f"{str(error).rstrip('.')}: check the {remedy}.") from error
    if outcome != RELAYED:
        reply = getattr(outcome, "reply", "no answer")
        raise click.ClickException(
            f"The server did not take the message ({reply}): check both addresses, and that this "
            f"login may send as {sender.addr_spec}."
        )
    click.echo("The mail server took a test message. See that it arrives, and not as spam.")
