"""Checks that no personal details outlive the retention periods, in any of the six databases."""

import random
import sqlite3
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
from cryptography.fernet import Fernet

from infra.config import SERVICES
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.security.caller import Person as SignedIn
from services.membership.privacy.key_rotation import ENCRYPTED_COLUMNS
from tests.attacks import flows
from tests.attacks.marks import Person, Search, word
from tests.attacks.sites import Site, embedded
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.support import fork_server, process
from tests.support.process import eventually
from tests.support.uploads import Uploader

PAST_EVERY_PERIOD = max(vars(RETENTION).values()) + timedelta(days=30)

WITHOUT_PEOPLE = {
    "membership blind_key.sealed",  # A cryptographic key.
    "membership import_memory.content",  # Column headings, and the spellings of units.
    "membership receipt.content",  # The answer to a write, which has no name or contact details.
}
"""The encrypted columns that hold nobody's details. The test must fill all others."""

PLAIN_COLUMNS = {
    "access canvass_link.label",
    "campaign proposal.text",
    "mail message.text",
}
"""The unencrypted columns in which people write about other people."""

FERNET_PREFIX = b"gAAAAA"


def query(home: Path, service: str, statement: str) -> list[sqlite3.Row]:
    with closing(sqlite3.connect(home / f"{service}.db")) as connection:
        connection.row_factory = sqlite3.Row
        return connection.execute(statement).fetchall()


def columns_with(search: Search, home: Path) -> set[str]:
    """Return the columns, of every table of every service, that hold a marker once decrypted."""
    fernet = Fernet(process.DATA_KEY)
    cells = defaultdict(list)
    for service in SERVICES:
        for (table,) in query(home, service, "SELECT name FROM sqlite_master WHERE type = 'table'"):
            for row in query(home, service, f'SELECT * FROM "{table}"'):
                for column, value in dict(row).items():
                    cell = value if isinstance(value, bytes) else str(value).encode()
                    plain = fernet.decrypt(cell) if cell.startswith(FERNET_PREFIX) else cell
                    cells[f"{service} {table}.{column}"].append(plain)
    return {name for name, values in cells.items() if search(b"\n".join(values))}


def send(site: Site, method: str, path: str, body: object, service: str = "membership") -> Any:
    response = site.ask(method, service, path, body)
    assert response.ok, response.text
    return response.json()


def store_details_everywhere(site: Site, people: list[Person], text: str) -> None:
    unit = {"code": site.unit, "name": "Kontroll", "kind": "association", "parent": "1280"}
    send(site, "POST", "/units", unit)
    site.system.settle()
    member, duplicate, _ = (
        send(site, "POST", "/members", person.joining(site.unit, member_number=person.mailbox))
        for person in people[:3]
    )
    flows.search_and_nominate(site, people[0], member["id"])
    flows.ask_a_prospect(site, people[3])
    flows.write_texts(site, people[4], text)
    flows.use_public_form(site, people[5])
    flows.send_mail(site, people[6], text)
    flows.sign_petition(site, people[7])
    flows.sign_in(site, people[8], people[9])
    [(officer_id,)] = query(site.home, "membership", "SELECT member_id FROM held_role")
    path = f"/members/{UUID(officer_id)}"
    assert site.ask("PATCH", "membership", path, {"name": people[9].name}, **flows.WHY).ok
    send(site, "POST", f"/members/{duplicate['id']}/merge", {"into": member["id"]})
    mover = send(site, "POST", "/members", people[11].joining(site.unit))["id"]
    # The notice of a departure also keeps an address that was replaced just before.
    address = {"email": f"ny.{people[11].email}"}
    assert site.ask("PATCH", "membership", f"/members/{mover}", address, **flows.WHY).ok
    left_on = {"left_on": str(clock.today())}
    send(site, "POST", f"/members/{mover}/leave", left_on | {"reason": "own_request"})
    send(site, "POST", f"/members/{mover}/leave/void", left_on)
    own = site.system.token("me", "", subject=mover, person=SignedIn(UUID(mover), uuid4()))
    address = {"email": people[1].email}
    assert site.ask("POST", "membership", "/me/address", address, Authorization=f"Bearer {own}").ok
    send(site, "PUT", f"/units/{site.unit}/contact-address", {"email": people[2].email})
    link = {"unit": site.unit, "until": clock.rfc3339(clock.now() + timedelta(days=1))}
    send(site, "POST", "/canvass-links", link | {"label": people[0].name}, "access")
    uploader = Uploader(site.system.running["membership"])
    person = people[10]
    content = f"name;email;unit;joined_on\n{person.name};{person.email};{site.unit};2024-05-06"
    uploader.preview(uploader.upload(content.encode(), site.unit, name=f"{person.name}.csv"))


def end_all_memberships(site: Site) -> None:
    departure = {"left_on": str(clock.today()), "reason": "exclusion"}
    for member in send(site, "GET", f"/members?unit={site.unit}&status=member", None)["items"]:
        send(site, "POST", f"/members/{member['id']}/leave", departure)


@contextmanager
def running_later(home: Path, time: timedelta) -> Iterator[None]:
    """Run the installation with its clock moved forward. Every job runs when a service starts."""
    offset = offset_seconds() + int(time.total_seconds())
    running = fork_server.start(SERVICES, home, {OFFSET_VARIABLE: str(offset)})
    try:
        yield
    finally:
        running.close()


def wait_for_no_rows(home: Path, statement: str) -> None:
    eventually(lambda: not query(home, "membership", statement), f"no rows: {statement}")


def counters(home: Path) -> set[tuple[object, ...]]:
    return {tuple(row) for row in query(home, "metrics", "SELECT * FROM day_counter")}


@pytest.mark.slow
def test_no_details_outlive_the_retention_periods(tmp_path: Path) -> None:
    chance = random.Random(84)
    people = [Person(chance) for _ in range(12)]
    text = word(chance)
    search = Search([text, *(mark for person in people for mark in person.marks())])
    with embedded(tmp_path) as site:
        site.system.settle()
        store_details_everywhere(site, people, text)
        filled = columns_with(search, site.home)
        end_all_memberships(site)
        site.system.settle_mail()
        site.stop()
    home = site.home
    counts = counters(site.home)
    encrypted = {
        f"membership {column.class_.__tablename__}.{column.key}" for column in ENCRYPTED_COLUMNS
    }
    assert (encrypted | PLAIN_COLUMNS) - filled == WITHOUT_PEOPLE

    # Erasure waits until uploads and merges have expired. An erased officer's name expires last.
    with running_later(home, RETENTION.recorded_departures):
        wait_for_no_rows(home, "SELECT 1 FROM member_import UNION SELECT 1 FROM merge_details")
    with running_later(home, PAST_EVERY_PERIOD):
        wait_for_no_rows(home, "SELECT 1 FROM member WHERE status = 'left'")
    with running_later(home, 2 * PAST_EVERY_PERIOD), suppress(AssertionError):
        eventually(lambda: not columns_with(search, home), "all details are deleted")

    assert columns_with(search, home) == set()
    assert counts
    assert counters(home) == counts
