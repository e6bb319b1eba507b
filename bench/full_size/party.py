"""Starts a party after an election year, in which each member has details of their own."""

import io
import shutil
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import cast
from uuid import UUID

import psycopg2

from bench.full_size import records
from bench.full_size.installation import Installation, list_infrequent_jobs, start_installation
from bench.full_size.people import person
from bench.history import History, appoint_chairs_and_set_targets
from infra.config import SERVICES
from infra.database import Database
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.identities import identity_indexes_of
from services.membership.member_details.index_keys import Vaults
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.name_index import blind_indexes_of_name
from services.membership.member_details.vault import PersonalData, Vault
from tests.support.process import DATA_KEY, PROJECT

FILLED_DATABASES = PROJECT / "build/full-size/databases"
MEMBERS_PER_DUPLICATE = 200
LARGE_TABLES = (
    ("membership", "member"),
    ("membership", "access_log"),
    ("membership", "import_row"),
    ("campaign", "conversation"),
    ("campaign", "area"),
    ("training", "completion"),
)


class ElectionYear(History):
    def handled_feeds(self, service: str) -> tuple[str, ...]:
        """Leave membership's events to the services that keep a copy of the register."""
        if service in ("campaign", "training"):
            return ("campaign",)
        return super().handled_feeds(service)


@contextmanager
def start_party(home: Path, members: int) -> Iterator[Installation]:
    """Start with a copy of today's filled databases, and fill them first if nobody has.

    The history ends on the day on which it is filled, so an older copy is not used.
    """
    folder = FILLED_DATABASES / str(members)
    data = folder / str(clock.today())
    if not data.exists():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        unfinished = folder / "unfinished"
        with start_installation(home / "filling", members) as installation:
            fill(installation)
            installation.system.stop(*SERVICES)
            installation.system.databases.stop_and_copy(unfinished)
        unfinished.rename(data)
    module = "bench.full_size.controlled_services"
    with start_installation(home, members, module, data=data) as installation:
        # The jobs that run at startup must not count towards the first part.
        for service in SERVICES:
            for name in list_infrequent_jobs(service):
                installation.run_job(service, name)
        installation.wait_until_current()
        yield installation


def fill(installation: Installation) -> None:
    system = installation.system
    history = ElectionYear(system.databases, 1, installation.members)
    campaign_id = records.add_campaign(installation)
    installation.wait_until_current()
    system.stop(*SERVICES)
    with announce("the history"):
        history.fill()
    with announce("the members' details and the other large tables"), ThreadPoolExecutor() as pool:
        campaign_tables = pool.submit(records.add_with_sql, installation, campaign_id)
        store_personal_details(installation, history)
        records.add_access_log(installation, records.ACCESS_LOG_ENTRIES, days_ago=0)
        campaign_tables.result()
    with announce("the other services' copies of the register"):
        system.start(*SERVICES)
        installation.wait_until_current()
    with announce("the other records"):
        appoint_chairs_and_set_targets(system, installation.members)
        records.add_with_requests(installation)
        installation.wait_until_current()
    for service in SERVICES:
        installation.sql(service, "VACUUM ANALYZE")


@contextmanager
def announce(what: str) -> Iterator[None]:
    start = time.monotonic()
    yield
    print(f"  filled {what}: {time.monotonic() - start:.0f} s", file=sys.stderr)


def count_rows(installation: Installation) -> None:
    """Record how large the party is."""
    rows = {table: installation.count(service, table) for service, table in LARGE_TABLES}
    installation.results["rows"] = rows
    print(f"  {rows}", file=sys.stderr)


def details_of(number: int) -> PersonalData:
    """Return a member's details. A few members repeat the previous one, and so are duplicates."""
    details = person(number)
    if number % MEMBERS_PER_DUPLICATE == 1:
        previous = person(number - 1)
        details |= {"name": previous["name"], "email": previous["email"]}
        del details["personal_number"], details["birth_date"]
    return cast("PersonalData", details)


def store_personal_details(installation: Installation, history: History) -> None:
    """Replace the few encrypted records that the history's members share, and their indexes."""
    url = installation.system.databases.url("membership")
    with closing(Database(url.replace("://", "+psycopg2://", 1), "membership")) as database:
        vault = Vaults(Cipher([DATA_KEY])).open(database)
    columns = ["personal", *identity_indexes_of(vault, details_of(0))]
    with closing(psycopg2.connect(url)) as connection, connection, connection.cursor() as cursor:
        member_lines = io.StringIO()
        word_lines = io.StringIO()
        people = f"SELECT n, id FROM {history.people} WHERE status != 'erased'"
        for line in installation.sql("membership", people).splitlines():
            number, member_id = line.split("|")
            write_member(vault, int(number), UUID(member_id), member_lines, word_lines)
        member_lines.seek(0)
        word_lines.seek(0)
        cursor.execute(
            f"CREATE TEMP TABLE new AS SELECT id, {', '.join(columns)} FROM member LIMIT 0"
        )
        cursor.copy_from(member_lines, "new")
        assignments = ", ".join(f"{column} = new.{column}" for column in columns)
        cursor.execute(f"UPDATE member SET {assignments} FROM new WHERE new.id = member.id")
        cursor.execute("TRUNCATE member_name_word")
        cursor.copy_from(word_lines, "member_name_word", columns=("blind_index", "member_id"))
    installation.sql("membership", "VACUUM FULL member", "ANALYZE")


def write_member(
    vault: Vault, number: int, member_id: UUID, member_lines: io.StringIO, word_lines: io.StringIO
) -> None:
    details = details_of(number)
    personal = vault.encrypt(cast("PersonalData", personal_values(details)))
    values = [personal, *identity_indexes_of(vault, details).values()]
    print(member_id, *map(as_copy_text, values), sep="\t", file=member_lines)
    for word in blind_indexes_of_name(vault, details["name"]):
        print(as_copy_text(word), member_id, sep="\t", file=word_lines)


def as_copy_text(value: bytes | None) -> str:
    return r"\N" if value is None else rf"\\x{value.hex()}"
