"""Finds the member whom `samtal setup` appoints as the party's leader, or registers them.

The operator gives a name and an e-mail address, which lead to one of three results:

1. A member has that address and name, and is used.
2. A member of the leader's branch has that name. If the operator confirms that it is the same
   person, that member gets the address.
3. Otherwise, a new member is registered.
"""

import click

from infra.core.ids import new_id
from infra.programme.current import PROGRAMME
from infra.programme.names import fill_names
from infra.tables.cells import restore_unit_code
from samtal.client import Client, Json
from samtal.terminal import say
from services.membership.importing.files.unit_names import UnitNames
from services.membership.importing.rows.first_chair import SETUP
from services.membership.member_details.member import HOME_KINDS
from services.membership.member_details.same_person import is_same_name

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
PURPOSE = {"X-Purpose": "Setting up Samtal"}


def find_or_register_member(
    client: Client, name: str, email: str, branch: str | None, *, yes: bool
) -> str:
    """Find or register the member, and return their id. A member found by name is given `email`."""
    if member := _find_by_email(client, name, email):
        say(f"Found {_describe(client, member)}. Any passkeys and sessions of theirs will end.")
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


def _fill_programme_names(text: str) -> str:
    """Fill the text's placeholders with the party's unit and role names, in English if possible."""
    return fill_names(text, PROGRAMME, "en" if "en" in PROGRAMME.languages else PROGRAMME.language)


def _confirm_namesake(client: Client, namesake: Json, name: str) -> bool:
    """Ask the operator whether a member with the same name is the person to appoint as leader."""
    if not is_same_name(name, namesake["contact"]["name"]):
        return False
    address = namesake["contact"]["email"] or "no address"
    say(
        f"The register has {_describe(client, namesake)}, with {address}. If that is the leader, "
        "they get the new address, and any passkeys and sessions of theirs will end."
    )
    return click.confirm("Is it the same person?", default=None, err=True)


def _register(client: Client, name: str, email: str, unit: str) -> str:
    body = {"id": new_id(), "name": name, "email": email, "unit": unit, "joined_on": None}
    # Register as the caller SETUP, by which the first import later recognises this member.
    setup_client = Client(client.settings, SCOPES, caller=SETUP)
    member = setup_client.post("membership", "/members", {**body, "source": "import"})
    say("Registered as a member. The joining day is unknown until an import of the register.")
    return str(member["id"])


def _search(client: Client, **criteria: str) -> list[Json]:
    return list(client.post("membership", "/members/search", criteria, PURPOSE)["items"])


def _describe(client: Client, member: Json) -> str:
    unit = client.get("membership", f"/units/{member['unit']}")["name"]
    since = f", a member since {member['joined_on']}" if member["joined_on"] else ""
    return f"{member['contact']['name']} in {unit}{since}"
