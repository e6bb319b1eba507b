from collections.abc import Iterator
from uuid import UUID

import click

from infra import config
from infra.formats import csv
from samtal.client import BATCH_SIZE, Client, Json

SCOPES = (
    *("access:invite", "campaign:read", "campaign:answer"),
    *("membership:read", "membership:personal"),
)
PURPOSE = {"X-Purpose": "Sending a consultation"}
"""The reason for reading personal data. Members see it in their access log."""


@click.command("consultation-links")
@click.argument("consultation", type=click.UUID, metavar="ID")
@click.option("--address", help="Where people open the pages. [default: access's own address]")
def command(consultation: UUID, address: str | None) -> None:
    """Print a CSV with the name, e-mail address and link of each consulted member.

    The links cannot be shown again. Running the command again creates additional links.
    """
    settings = config.load()
    client = Client(settings, SCOPES)
    about = client.get("campaign", f"/consultations/{consultation}")
    if about["status"] not in ("planned", "open"):
        raise click.ClickException(f"The consultation is {about['status']}.")
    members = {
        each["id"]: each
        for unit in about["units"]
        for each in client.pages(
            "membership", "/members", headers=PURPOSE, unit=unit, status="member"
        )
    }
    # The response has no personal data for members with a protected identity.
    contacts = {key: each["personal"] for key, each in members.items() if "personal" in each}
    page = f"{(address or settings.url('access')).rstrip('/')}/svara#r="
    rows = []
    for link in _create_links(client, about["id"], list(contacts)):
        contact = contacts[link["member_id"]]
        rows.append((contact["name"], contact["email"], page + link["key"]))
    click.echo(csv.lines([("name", "email", "link"), *rows]), nl=False)
    click.echo(f"Links: {len(rows)}. Delete the file when the consultation has closed.", err=True)
    without_email = sum(email is None for _, email, _ in rows)
    if without_email:
        click.echo(f"Members without an e-mail address: {without_email}.", err=True)
    if len(members) > len(rows):
        hidden = len(members) - len(rows)
        click.echo(f"Members with a protected identity, who got no link: {hidden}.", err=True)


def _create_links(client: Client, consultation_id: str, member_ids: list[str]) -> Iterator[Json]:
    """Create a consultation link for each member, in batches."""
    for start in range(0, len(member_ids), BATCH_SIZE):
        part = member_ids[start : start + BATCH_SIZE]
        body = {"consultation_id": consultation_id, "member_ids": part}
        yield from client.post("access", "/consultation-links", body)["links"]
