"""`samtal setup`: appoints the party's leader, in a new installation or after a lockout.

The leader is the party's chair: the member with the role FIRST_LEADER in the root unit.
"""

import time

import click

from infra import config
from infra.core.ids import new_id
from infra.domain.organisation.roles import FIRST_LEADER
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.model import Programme
from infra.programme.names import fill_names
from infra.programme.tree import ROOT
from samtal.client import Client
from samtal.demo.separation import check_not_demo
from samtal.doctor.sign_in import check_address
from samtal.installation.first_annual_plan import create_first_annual_plan
from samtal.installation.leader_record import (
    SCOPES,
    find_or_register_member,
)
from samtal.keys.data_key import exposure_warning
from samtal.terminal import say
from services.membership.member_details.formats import normalise_email

WAIT_SECONDS = 60
POLL_SECONDS = 0.1


def _clean_name(value: str) -> str:
    if not value.strip():
        raise click.BadParameter("Write the first and the last name.", param_hint="--name")
    return value.strip()


def _clean_email(value: str) -> str:
    try:
        return normalise_email(value.strip())
    except ValueError as error:
        raise click.BadParameter("Write it as name@party.example.", param_hint="--email") from error


@click.command("setup")
@click.option("--name", help="The leader's first and last name.")
@click.option("--email", help="An address that only the leader reads.")
@click.option("--branch", help="Name or code of the leader's branch, if they are not registered.")
@click.option("--yes", is_flag=True, help="Do not ask before ending a member's passkeys.")
@click.option("--first", is_flag=True, help="Do nothing if the party has a leader.")
def command(
    name: str | None, email: str | None, branch: str | None, *, yes: bool, first: bool
) -> None:
    """Make a person the organisation's leader, and print the link with which they create a passkey.

    The command asks for what the options leave out. It finds the member, or registers them. Any
    passkeys and sessions of the member are revoked. Other leaders keep their roles. A party without
    an annual plan gets its first one.
    """
    settings = config.load()
    client = Client(settings, SCOPES)
    check_not_demo(settings, client, "setup")
    site = check_address(client)
    title = name_leader(PROGRAMME)
    if first and client.get("access", "/sign-in")["has_chair"]:
        say(f"Somebody is {title} already. If they cannot sign in, run: samtal setup")
        return
    transport = client.get("mail", "/transport")
    if warning := exposure_warning(settings):
        say(f"Warning: {warning}")
    if name:
        name = _clean_name(name)
    else:
        say(f"Who is {title}?")
        name = click.prompt("Name", value_proc=_clean_name, err=True)
    if email:
        email = _clean_email(email)
    else:
        email = click.prompt("E-mail address", value_proc=_clean_email, err=True)
    member_id = find_or_register_member(client, name, email, branch, yes=yes)
    # Create the invitation before the role, so that the access service does not mail another.
    invitation = client.post("access", "/invitations/setup", {"member_id": member_id})
    _appoint(client, member_id)
    _publish_first_annual_plan(client)
    if transport["is_local_mailbox"]:
        say(
            "There is no mail server, so invitations and sign-in codes stay in the local mailbox. "
            "Read them with: samtal mailbox"
        )
    say(f"{name} is {title}. Only they should open this link, within an hour:")
    click.echo(f"{site}/start#i={invitation['token']}")


def name_leader(programme: Programme) -> str:
    """Return the leader's title in English, or a general one if the programme has no English."""
    if "en" not in programme.languages:
        return "the organisation's leader"
    return fill_names("{party.the}'s {role.leadership}", programme, "en")


def _appoint(client: Client, member_id: str) -> None:
    """Make the member chair if they are not, and wait until the access service knows the role."""
    role = {"member_id": member_id, "unit": ROOT, "role": FIRST_LEADER}
    if not client.get("membership", "/roles", own="true", open="true", **role)["items"]:
        body = {"id": new_id(), "started_on": clock.today(), **role}
        client.post("membership", "/roles", body)
    deadline = time.monotonic() + WAIT_SECONDS
    while member_id not in _chairs_in_access(client):
        if time.monotonic() > deadline:
            raise click.ClickException(
                "The leader is appointed, but access has not learned of it. See what samtal doctor "
                "says, then run this command again."
            )
        time.sleep(POLL_SECONDS)


def _publish_first_annual_plan(client: Client) -> None:
    """Publish the first annual plan. A failure only warns, so the chair can still sign in."""
    try:
        if create_first_annual_plan(client, clock.today().year):
            say("This year's annual plan is published, with its templates. Change it at /plan.")
    except click.ClickException as error:
        say(f"Warning: if the party has no annual plan, run this again later. {error.message}")


def _chairs_in_access(client: Client) -> set[str]:
    holders = client.pages("access", "/holders", unit=ROOT, own="true", role=FIRST_LEADER)
    return {holder["member_id"] for holder in holders}
