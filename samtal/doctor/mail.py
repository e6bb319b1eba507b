"""Checks mail delivery through the mail service, which alone has the mail servers' passwords."""

from collections.abc import Iterator

import click

from samtal.client import Client, Json
from samtal.doctor.finding import Finding, check

MAX_WAIT_SECONDS = 3600
GUIDE = "see docs/operating/mail.md"


def findings(client: Client) -> Iterator[Finding]:
    try:
        status = client.get("mail", "/status")
    except click.ClickException as error:
        yield Finding(False, "mail server", error.message)
        return
    server = check("mail server", check_server, status)
    yield server._replace(remark="unused" if status["mailbox"] else None)
    yield check("mail waiting", check_waiting, status)
    if status["mailbox"] is None:
        yield check("mail bounces", check_bounces, status)
        yield unconfirmed_finding(status)


def check_server(status: Json) -> str:
    mailbox = status["mailbox"]
    if problem := status["problem"]:
        remedy = f"that mail can write to {mailbox}" if mailbox else "it and SAMTAL_SMTP_URL"
        raise click.ClickException(f"{problem.rstrip('.')}. Check {remedy}: {GUIDE}")
    if (pause := status["pause"]) and pause["reason"] == "refusing":
        raise click.ClickException(
            f'has refused all mail since {pause["since"]}: "{pause["reply"]}". Sending goes on by '
            f"itself. Compare the server's limits with SAMTAL_MAIL_RATE: {GUIDE}"
        )
    if mailbox:
        return f"none: nothing is sent, and messages stay in {mailbox}. To send, {GUIDE}"
    return "accepts mail's connection"


def check_waiting(status: Json) -> str:
    text = f"{status['waiting']} deliveries, the oldest for {status['wait_seconds'] // 60:.0f} min"
    if (pause := status["pause"]) and pause["reason"] == "quota":
        return f"{text}. SAMTAL_MAIL_RATE holds mailings back until {pause['until']}"
    if status["wait_seconds"] > MAX_WAIT_SECONDS:
        raise click.ClickException(f"{text}. Check the mail server, SAMTAL_MAIL_RATE and the log")
    return text if status["waiting"] or status["wait_seconds"] else "none"


def check_bounces(status: Json) -> str:
    if problem := status["bounce_problem"]:
        raise click.ClickException(
            f"{problem.rstrip('.')}. Check the mailbox and SAMTAL_BOUNCE_URL: {GUIDE}"
        )
    if status["reads_bounces"]:
        return "mail can open the mailbox"
    return f"no mailbox, so most dead addresses go unnoticed: {GUIDE}"


def unconfirmed_finding(status: Json) -> Finding:
    """Count the mail that may not have arrived. Only notices among it alert the operator."""
    name = "mail unconfirmed"
    if notices := status["lost_notices"]:
        text = (
            f"{notices} notices of the last day, such as warnings or cancellations, have failed or "
            f"may not have arrived. Tell the party's chairs: {GUIDE}"
        )
        return Finding(True, name, text, remark="to do")
    if count := status["unconfirmed"]:
        text = f"{count} messages of the last 7 days may not have arrived: {GUIDE}"
        return Finding(True, name, text, remark="note")
    return Finding(True, name, "none")
