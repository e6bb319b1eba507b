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
from samtal.client import Client, Json
from samtal.demo.separation import check_not_demo
from samtal.doctor.sign_in import check_address
from samtal.installation.first_annual_plan import create_first_annual_plan
from samtal.keys.data_key import exposure_warning
from services.membership.importing.files.unit_names import UnitNames
from services.membership.importing.rows.first_chair import SETUP, is_same_name
from services.membership.importing.spreadsheets.cells import restore_unit_code
from services.membership.member_details.formats import normalise_email
from services.membership.member_details.member import HOME_KINDS

SCOPES = (
    "membership:read",
    "membership:write",
    "membership:personal",
    "membership:appoint",
    "ops",
    "mail:invite",
    "campaign:read",
    "campaign:write",
)
PURPOSE = {"X-Purpose": "Appointing the party's chair"}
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
        _say(f"Somebody is {title} already. If they cannot sign in, run: samtal setup")
        return
    transport = client.get("mail", "/transport")
    if warning := exposure_warning(settings):
        _say(f"Warning: {warning}")
    if name:
        name = _clean_name(name)
    else:
        _say(f"Who is {title}?")
        name = click.prompt("Name", value_proc=_clean_name, err=True)
    if email:
        email = _clean_email(email)
    else:
        email = click.prompt("E-mail address", value_proc=_clean_email, err=True)
    member_id = _choose_member(client, name, email, branch, yes=yes)
    # Create the invitation before the role, so that the access service does not mail another.
    invitation = client.post("access", "/invitations/setup", {"member_id": member_id})
    _appoint(client, member_id)
    _publish_first_annual_plan(client)
    if transport["is_local_mailbox"]:
        _say(
            "There is no mail server, so invitations and sign-in codes stay in the local mailbox. "
            "Read them with: samtal mailbox"
        )
    _say(f"{name} is {title}. Only they should open this link, within an hour:")
    click.echo(f"{site}/start#i={invitation['token']}")


def _choose_member(client: Client, name: str, email: str, branch: str | None, *, yes: bool) -> str:
    """Find or register the member, and return their id. A member found by name is given `email`."""
    if member := _find_by_email(client, name, email):
        _say(f"Found {_describe(client, member)}. Any passkeys and sessions of theirs will end.")
        if not yes:
            click.confirm("Continue?", abort=True, err=True)
        return str(member["id"])
    unit = _choose_branch(client, branch)
    for member in _search(client, name=name, unit=unit):
        if member["status"] == "member" and _confirm_namesake(client, member, name):
            path = f"/members/{member['id']}"
            client.call("membership", "PATCH", path, {"email": email}, PURPOSE)
            return str(member["id"])
    return _register(client, name, email, unit)


def _find_by_email(client: Client, name: str, email: str) -> Json | None:
    """Return the current member with this e-mail address, or None.

    Raises ClickException if members share the address, its owner has another name, or has left.
    """
    matches = _search(client, email=email)
    owners = [match for match in matches if match["status"] == "member"]
    if len(owners) > 1:
        raise click.ClickException(
            f"{len(owners)} members have this address, but a leader needs one of their own. Run "
            "the command again with such an address. Merge duplicates in the register first."
        )
    if owners and not is_same_name(name, owners[0]["contact"]["name"]):
        raise click.ClickException(
            "A member with another name has this address. Write the name as the register has it, "
            "or use an address that only the leader has."
        )
    if not owners and any(is_same_name(name, match["contact"]["name"]) for match in matches):
        raise click.ClickException(
            "This person has left the party. Choose a current member, or import a row with their "
            "new day of joining first: samtal import members FILE"
        )
    return owners[0] if owners else None


def _confirm_namesake(client: Client, namesake: Json, name: str) -> bool:
    """Ask the operator whether a member with the same name is the person to appoint as leader."""
    if not is_same_name(name, namesake["contact"]["name"]):
        return False
    address = namesake["contact"]["email"] or "no address"
    _say(
        f"The register has {_describe(client, namesake)}, with {address}. If that is the leader, "
        "they get the new address, and any passkeys and sessions of theirs will end."
    )
    return click.confirm("Is it the same person?", default=None, err=True)


def _choose_branch(client: Client, text: str | None) -> str:
    units = list(client.pages("membership", "/units"))
    names = UnitNames(units, HOME_KINDS)
    kinds = {unit["code"]: unit["kind"] for unit in units}

    def code_of(text: str) -> str:
        try:
            code = names.code_of(restore_unit_code(text.strip()))
        except ValueError as error:
            raise click.BadParameter(str(error), param_hint="--branch") from error
        if kinds[code] not in HOME_KINDS:
            message = "This unit is no branch. Name the branch in which the person is a member."
            raise click.BadParameter(message, param_hint="--branch")
        return code

    if text:
        return code_of(text)
    return str(click.prompt(_fill_programme_names("{Branch.one}"), value_proc=code_of, err=True))


def name_leader(programme: Programme) -> str:
    """Return the leader's title in English, or a general one if the programme has no English."""
    if "en" not in programme.languages:
        return "the organisation's leader"
    return fill_names("{party.the}'s {role.leadership}", programme, "en")


def _fill_programme_names(text: str) -> str:
    """Fill the text's placeholders with the party's unit and role names, in English if possible."""
    return fill_names(text, PROGRAMME, "en" if "en" in PROGRAMME.languages else PROGRAMME.language)


def _register(client: Client, name: str, email: str, unit: str) -> str:
    body = {"id": new_id(), "name": name, "email": email, "unit": unit, "joined_on": None}
    # Register as the caller SETUP, by which the first import later recognises this member.
    setup_client = Client(client.settings, SCOPES, caller=SETUP)
    member = setup_client.post("membership", "/members", {**body, "source": "import"})
    _say("Registered as a member. The joining day is unknown until an import of the register.")
    return str(member["id"])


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
            _say("This year's annual plan is published, with its templates. Change it at /plan.")
    except click.ClickException as error:
        _say(f"Warning: if the party has no annual plan, run this again later. {error.message}")


def _chairs_in_access(client: Client) -> set[str]:
    holders = client.pages("access", "/holders", unit=ROOT, own="true", role=FIRST_LEADER)
    return {holder["member_id"] for holder in holders}


def _search(client: Client, **criteria: str) -> list[Json]:
    return list(client.post("membership", "/members/search", criteria, PURPOSE)["items"])


def _describe(client: Client, member: Json) -> str:
    unit = client.get("membership", f"/units/{member['unit']}")["name"]
    since = f", a member since {member['joined_on']}" if member["joined_on"] else ""
    return f"{member['contact']['name']} in {unit}{since}"


def _say(text: str) -> None:
    """Write to standard error, so that standard output has only the link."""
    click.echo(text, err=True)
