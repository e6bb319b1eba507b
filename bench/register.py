"""Times the lists, a search and a person's page in a full register.

The members are inserted straight into membership's tables, so only that service knows them.
BENCH_MEMBERS sets another number of members.
"""

import os
import sys
import time
from collections.abc import Iterator, Mapping
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from random import Random
from statistics import median
from typing import Any, cast
from uuid import UUID, uuid4

from sqlalchemy import text
from sqlalchemy.orm import Session

from bench.results import Results, Row, limit_row
from bench.screens import CONTENT_OBSERVER, LARGEST_BRANCH, sign_in, site_of, time_shown
from bench.system import BRANCHES, DISTRICT_OF, start_system
from infra import clock
from infra.chunks import in_chunks
from infra.config import SERVICES
from infra.database import Database
from infra.database.bulk import insert_all
from infra.database.changes import CHANGED
from infra.security.encryption import Cipher
from services.membership.member_details.identities import index_names
from services.membership.member_details.member import Member, personal_values
from services.membership.member_details.vault import PersonalData, Vault, Vaults
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.onboarding import Journey
from tests.support import browser, process
from tests.support.process import TIMEOUT_SECONDS, Running, eventually

MEMBERS = 100_000
ROUNDS = 3
FIRST_NAMES = ("Anna", "Anders", "Erik", "Maria", "Omar", "Åsa", "Linnéa", "Yusuf", "Karin", "Lars")
STEMS = ("Berg", "Lind", "Ny", "Öst", "Sjö", "Ek", "Holm", "Ström", "Dal", "Ask", "Ljung", "Ål")
ENDINGS = ("gren", "kvist", "lund", "man", "berg", "blad", "stedt", "dahl")

REQUESTS: dict[str, tuple[Any, ...]] = {
    "the largest branch by name": ("membership", f"/member-list?unit={LARGEST_BRANCH}&order=name"),
    "the party's list": ("membership", "/member-list?member_list=never_came"),
    "the party's counts": ("membership", "/member-list/counts"),
    "the party's counts by interest": ("membership", "/member-list/counts?interest=skola"),
    "a common name in the party": ("membership", "/member-list/search", {"name": "an"}),
    "the party's audience": ("mail", "/audience", {"unit": "SE"}),
}
EXPORT = ("membership", f"/member-list.xlsx?unit={LARGEST_BRANCH}")


def measure(home: Path) -> Results:
    members = int(os.environ.get("BENCH_MEMBERS") or MEMBERS)
    with start_system(home, ("membership", "mail")) as system:
        seed(system.databases.url("membership").replace("://", "+psycopg2://", 1), members)
        results: Results = {"members": members, "PostgreSQL": time_requests(system.services)}
    running = process.start(SERVICES, home / "embedded")
    try:
        seed(f"sqlite:///{home}/embedded/membership.db", members)
        results["SQLite"] = time_requests(dict.fromkeys(SERVICES, running))
        return results | {"screens": time_screens(running)}
    finally:
        running.close()


def seed(url: str, members: int) -> None:
    """Every tenth member is in the largest branch, and every third has come to an activity."""
    random = Random(1)
    with closing(Database(url, "membership")) as database:
        vault = Vaults(Cipher([process.DATA_KEY])).open(database)
        for numbers in in_chunks(range(members), 2000):
            with database.transaction() as session:
                insert_members(session, vault, random, numbers)
                # Otherwise an event per member would be published during the measurements.
                session.info.pop(CHANGED, None)
        if not database.is_sqlite:
            with database.transaction() as session:
                session.execute(text("ANALYZE"))


def insert_members(session: Session, vault: Vault, random: Random, numbers: list[int]) -> None:
    names: dict[UUID, str] = {}
    members = []
    for number in numbers:
        name = f"{random.choice(FIRST_NAMES)} {random.choice(STEMS)}{random.choice(ENDINGS)}"
        members.append(member_row(vault, random, number, name))
        names[members[-1]["id"]] = name
    insert_all(session, Member, members)
    index_names(session, vault, names)
    ids, consent = list(names), {"tasks": True, "offices": False, "consent_at": clock.now()}
    came = [{"member_id": each, "first_activity_on": clock.today()} for each in ids[::3]]
    insert_all(session, Journey, came)
    insert_all(session, TaskConsent, [{"member_id": each, **consent} for each in ids[::21]])


def member_row(vault: Vault, random: Random, number: int, name: str) -> dict[str, Any]:
    unit = random.choice(BRANCHES) if number % 10 else LARGEST_BRANCH
    email, phone = f"medlem.{number}@example.se", f"+4670{number:07}"
    personal = PersonalData(name=name, email=email, phone=phone)
    personal |= {"street": f"Storgatan {number % 99}", "postal_code": "111 22", "city": "Stockholm"}
    return {
        "id": uuid4(),
        "unit": unit,
        "joined_unit": unit,
        "confirmed_at": clock.now(),
        "status": "member",
        "source": "import",
        "joined_on": clock.today() - timedelta(days=random.randrange(7000)),
        "paid_until": clock.today() + timedelta(days=random.randrange(-30, 365)),
        "interests": random.sample(("skola", "vård"), random.randrange(3)),
        "competences": [],
        "personal": vault.encrypt(cast("PersonalData", personal_values(personal))),
        "email_index": vault.index("email", email),
        "phone_index": vault.index("phone", phone),
    }


def time_requests(services: Mapping[str, Running]) -> dict[str, int]:
    """Return the median milliseconds of each request."""
    times = {}
    for name, (service, *request) in (REQUESTS | {"export": EXPORT}).items():
        rounds = [time_request(services[service], service, *request) for _ in range(ROUNDS)]
        times[name] = round(median(rounds))
        print(f"  {name}: {times[name]}", file=sys.stderr)
    return times


def time_request(running: Running, service: str, path: str, body: Any = None) -> float:
    headers = {"Authorization": f"Bearer {running.token()}", "X-Purpose": "Mätning"}
    method, address = "POST" if body else "GET", running.url(service) + path
    start = time.perf_counter()
    running.http.request(
        method, address, json=body, headers=headers, timeout=TIMEOUT_SECONDS
    ).raise_for_status()
    return (time.perf_counter() - start) * 1000


def time_screens(running: Running) -> dict[str, int]:
    """Return the median milliseconds until the largest branch's chair sees each screen."""
    chair_id = appoint_chair(running, LARGEST_BRANCH)
    screens = {"/members": "/members", "/members/{id}": f"/members/{chair_id}"}
    with browser.launched() as chromium:
        page = chromium.new_context(base_url=site_of(running), locale="sv-SE").new_page()
        page.add_init_script(CONTENT_OBSERVER)
        sign_in(page, running, LARGEST_BRANCH)
        return {
            name: round(median(time_shown(page, address) for _ in range(ROUNDS)))
            for name, address in screens.items()
        }


def appoint_chair(running: Running, unit: str) -> str:
    chair_id, today = str(uuid4()), str(clock.today())
    home = next(each for each in BRANCHES if unit in (each, DISTRICT_OF[each], "SE"))
    person = {"name": "Sara Testberg", "email": f"sara.{unit}@example.se", "source": "import"}
    for path, body in {
        "/members": {"id": chair_id, "unit": home, "joined_on": today, **person},
        "/roles": {"member_id": chair_id, "unit": unit, "role": "chair", "started_on": today},
    }.items():
        running.call("POST", "membership", path, body).raise_for_status()
    holders = f"/holders?unit={unit}&own=true"
    eventually(lambda: running.call("GET", "access", holders).json().get("items"), "a chair")
    return chair_id


def rows(results: Results) -> Iterator[Row]:
    for screen, milliseconds in results["screens"].items():
        label = f"`{screen}` in the largest branch, of {results['members']:,} members in all"
        yield limit_row(label, milliseconds, 1000, "ms")
    for name in REQUESTS:
        on_postgresql, on_sqlite = results["PostgreSQL"][name], results["SQLite"][name]
        result = f"{on_postgresql:,} ms (SQLite {on_sqlite:,})"
        row = limit_row(f"… a request for {name}", max(on_postgresql, on_sqlite), 1000, "ms")
        yield row._replace(result=result)
    exports = f"{results['PostgreSQL']['export']:,} ms (SQLite {results['SQLite']['export']:,})"
    yield Row("… exporting the largest branch", exports)
