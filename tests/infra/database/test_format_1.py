"""The facts that the migration from format 1 works out, on both kinds of database.

`tests/samtal/backup/formats` opens a whole installation that format 1's own code has filled.
"""

import json
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator
from datetime import UTC, date, datetime, time, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4, uuid5

import pytest
import sqlalchemy as sa
from cryptography.fernet import Fernet

from infra.config import SERVICES
from infra.core.errors import ConfigError
from infra.database import Database, migrate
from infra.database.needed_columns import read_columns
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.index_keys import blind_index_of_keys
from services.membership.member_details.name_index import blind_index_of_first_name
from services.membership.member_details.vault import Vault
from tests.infra.database.format_1 import create_format_1, create_format_2
from tests.infra.database.schemas import differences
from tests.infra.database.urls import database_url

pytestmark = pytest.mark.slow

KEY = Fernet.generate_key().decode()
CIPHER = Cipher([KEY])
NOON = datetime(2026, 5, 5, 12, tzinfo=UTC)
FILLERS = {str: "", int: 0, bool: False, bytes: b"", dict: [], date: NOON.date(), datetime: NOON}


class Stored:
    """A service's database, whose rows a test reads and writes without the models."""

    def __init__(self, database: Database) -> None:
        self.database = database

    def table(self, connection: sa.Connection, name: str) -> sa.Table:
        table = sa.Table(name, sa.MetaData(), autoload_with=connection, resolve_fks=False)
        for column in table.columns:
            if isinstance(column.type, sa.CHAR):  # How SQLite stores an id.
                column.type = sa.Uuid()
        return table

    def add(self, name: str, /, **values: Any) -> Any:
        """Store a row, with any value in the required columns that `values` lacks."""
        with self.database.engine.begin() as connection:
            table = self.table(connection, name)
            for column in table.columns:
                is_serial = column.name == "id" and isinstance(column.type, sa.Integer)
                if not (column.nullable or column.server_default or is_serial):
                    kind = dict if isinstance(column.type, sa.JSON) else column.type.python_type
                    values.setdefault(column.name, uuid4() if kind is UUID else FILLERS[kind])
            connection.execute(table.insert().values(values))
        return values.get("id")

    def read(self, name: str, columns: str, order: str = "", /, **equal: Any) -> list[Any]:
        with self.database.engine.begin() as connection:
            table = self.table(connection, name)
            query = sa.select(*(table.c[column] for column in columns.split())).filter_by(**equal)
            rows = connection.execute(query.order_by(*(table.c[by] for by in order.split())))
            return [tuple(row) if len(row) > 1 else row[0] for row in rows]

    def columns(self) -> set[tuple[str, str]]:
        with self.database.engine.connect() as connection:
            return read_columns(connection)

    def execute(self, statement: str) -> None:
        with self.database.engine.begin() as connection:
            connection.exec_driver_sql(statement)

    def upgrade(self, *data_keys: str) -> None:
        migrate.upgrade(self.database.engine, self.database.service, data_keys)


Open = Callable[..., Stored]


@pytest.fixture(params=["sqlite", "postgresql"])
def open_format(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Open]:
    opened = []

    def open_database(service: str, create: Any = create_format_1) -> Stored:
        database = Database(database_url(request.param, service, tmp_path, request), service)
        opened.append(database)
        with database.engine.begin() as connection:
            create(connection, service)
        return Stored(database)

    yield open_database
    for database in opened:
        database.close()


@pytest.fixture
def register(open_format: Open) -> Stored:
    stored = open_format("membership")
    for code, kind, parent in (
        ("SE", "party", None),
        *((branch, "branch", "SE") for branch in "ABCD"),
        ("club", "club", "A"),
    ):
        stored.add("unit", code=code, kind=kind, parent=parent)
    return stored


def add_member(register: Stored, **values: Any) -> UUID:
    return register.add("member", **{"unit": "A", "joined_unit": "A"} | values)


def may(day: int) -> date:
    return date(2026, 5, day)


@pytest.mark.parametrize("service", SERVICES)
def test_format_1_gets_the_tables_of_the_models(service: str, open_format: Open) -> None:
    stored = open_format(service)
    stored.upgrade()
    assert differences(stored.database) == []


def test_format_2_keeps_its_rows(open_format: Open) -> None:
    stored = open_format("campaign", create_format_2)
    activity_id = uuid4()
    stored.add("activity", id=activity_id, series_id=activity_id, own_fields=["place"])
    stored.upgrade()
    assert stored.read("activity", "own_fields") == [["place"]]


@pytest.mark.parametrize(
    ("create", "change", "message"),
    [
        (create_format_1, "activity DROP grade", "lacks the column grade of the table activity"),
        (create_format_2, "activity DROP grade", "lacks the column grade of the table activity"),
        (create_format_1, 'activity RENAME "limit" TO capacity', "lacks the column own_fields"),
        (create_format_2, 'activity ADD "limit" INTEGER', "mixes two formats"),
    ],
)
def test_any_other_shape_is_refused_unchanged(
    create: Any, change: str, message: str, open_format: Open
) -> None:
    stored = open_format("campaign", create)
    stored.execute(f"ALTER TABLE {change}")
    before = stored.columns()
    with pytest.raises(ConfigError, match=message):
        stored.upgrade()
    assert stored.columns() == before
    assert stored.read("schema_version_service", "version_num") == ["initial"]


def add_series(campaign: Stored, every: str, dates: list[dict[str, Any]]) -> None:
    """Store a series from Tuesday 17 March at 18:00, during which summer time begins."""
    series_id = uuid4()
    monthly = [date(2026, 3, 17), date(2026, 4, 21), date(2026, 5, 19), date(2026, 6, 16)]
    for number, changes in enumerate(dates):
        values = dict(changes)
        day = monthly[number] if every == "month" else monthly[0] + timedelta(weeks=number)
        day += timedelta(days=values.pop("days", 0))
        start = datetime.combine(day, time(values.pop("hour", 18)), clock.TIME_ZONE).astimezone(UTC)
        values |= {"held_on": day, "starts_at": start, "ends_at": start + timedelta(hours=2)}
        activity_id = uuid5(series_id, str(number)) if number else series_id
        campaign.add("activity", id=activity_id, series_id=series_id, series_every=every, **values)


HOURS = ["ends_at", "starts_at"]
DAY = ["ends_at", "held_on", "starts_at"]


@pytest.mark.parametrize(
    ("every", "dates", "own_fields"),
    [
        ("week", [{"place": place} for place in "AASAABB"], [[], [], ["place"], [], [], [], []]),
        ("week", [{}, {"hour": 19}, {}, {}, {"days": 1}], [[], HOURS, [], [], DAY]),
        ("week", [{}, {"days": 28}, {}, {}], [[], DAY, [], []]),
        ("week", [{}, {}, {"limit": 5, "areas": ["x"]}], [[], [], ["areas", "capacity"]]),
        ("month", [{}, {}, {"days": 7}, {}], [[], [], DAY, []]),
    ],
)
def test_dates_get_their_numbers_and_own_fields(
    every: str, dates: list[dict[str, Any]], own_fields: list[list[str]], open_format: Open
) -> None:
    campaign = open_format("campaign")
    add_series(campaign, every, dates)
    campaign.upgrade()
    found = campaign.read("activity", "series_number own_fields", "series_number")
    assert found == list(enumerate(own_fields))


def test_corrected_reports_get_their_replacements(open_format: Open) -> None:
    campaign = open_format("campaign", create_format_2)
    first = campaign.add("conversation", count=1)
    second = campaign.add("conversation", count=2, corrects=first)
    third = campaign.add("conversation", count=3, corrects=second)

    campaign.upgrade()

    assert campaign.read("conversation", "corrected_by", "count") == [second, third, None]


def test_withdrawn_entry_keeps_its_calendar_sequence(open_format: Open) -> None:
    campaign = open_format("campaign")
    parents = {"plan_id": campaign.add("annual_plan"), "template_id": campaign.add("template")}
    campaign.add("annual_plan_entry", **parents, version=1)
    campaign.add("annual_plan_entry", **parents, version=2, withdrawn_at=NOON)
    campaign.upgrade()
    entries = campaign.read("annual_plan_entry", "template_version change_count", "change_count")
    assert entries == [(1, 0), (2, 1)]


def test_shares_keep_their_numerators(open_format: Open) -> None:
    metrics = open_format("metrics")
    for table in ("day_counter", "year_counter"):
        for measure in ("welcome_call.on_time", "welcome_call.due", "answered_in_time"):
            metrics.add(table, measure=measure)
    metrics.upgrade()
    for table in ("day_counter", "year_counter"):
        measures = set(metrics.read(table, "measure"))
        assert measures == {"welcome_call.met", "welcome_call.due", "answered_in_time"}


def test_own_wording_of_mondays_mail_keeps_its_list(open_format: Open) -> None:
    mail = open_format("mail")
    mail.add("mail_template", subject="Three things", text="{% if things %}{{things}}{% endif %}")
    mail.upgrade()
    wording = mail.read("mail_template", "subject text")
    assert wording == [("Three things", "{% if to_dos %}{{to_dos}}{% endif %}")]


def test_transfers_get_the_number_of_their_membership(register: Stored) -> None:
    """Eva's first departure was recorded late. On 20 May she moved, left, rejoined and moved."""
    eva = add_member(register, joined_on=may(20))
    later = [{"from_unit": "B", "to_unit": "C", "on": "2026-05-07"}]
    first = {"unit": "A", "left_unit": "B", "joined_on": may(1), "left_on": may(5)}
    second = {"unit": "A", "left_unit": "B", "joined_on": may(10), "left_on": may(20)}
    register.add("past_membership", member_id=eva, number=1, later_transfers=later, **first)
    register.add("past_membership", member_id=eva, number=2, **second)
    for (from_unit, to_unit), day in (("AB", 5), ("AB", 20), ("BC", 20), ("CD", 25)):
        register.add("transfer", member_id=eva, from_unit=from_unit, to_unit=to_unit, on=may(day))
    register.upgrade()
    assert register.read("transfer", "to_unit on past_number", "id") == [
        ("B", may(5), 1),
        ("C", may(7), 1),
        ("B", may(20), 2),
        ("C", may(20), None),
        ("D", may(25), None),
    ]


def add_merge(
    register: Stored, into_id: UUID, at: datetime, name: str = "Anna", paid_until: str | None = None
) -> UUID:
    """Merge a duplicate into Anna, who had then paid for 2025."""
    duplicate_id = add_member(register, merged_into=into_id)
    register.add("address_change", member_id=duplicate_id, cause="merge", at=at)
    snapshot: Any = {
        "moved_ids": {},
        "rejoined_after": None,
        "member_own_paid_until": None,
        "member": {"personal": {"name": name}, "columns": {"paid_until": paid_until}},
        "target": {"personal": {"name": "Anna"}, "columns": {"paid_until": "2025-12-31"}},
        "member_consent": {"tasks": True},
        "target_consent": {},
    }
    details = CIPHER.encrypt(snapshot)
    register.add("merge_details", id=duplicate_id, into_id=into_id, details=details)
    return duplicate_id


def test_merges_of_one_day_are_numbered_in_their_order(register: Stored) -> None:
    anna = add_member(register)
    second = add_merge(register, anna, NOON + timedelta(minutes=1))
    first = add_merge(register, anna, NOON)
    register.upgrade(KEY)
    assert register.read("merge_details", "id number", "number") == [(first, 1), (second, 2)]


def test_snapshot_keeps_what_the_target_has_paid_since_the_merge(register: Stored) -> None:
    anna = add_member(register, own_paid_until=date(2026, 12, 31), once_paid_until=may(1))
    add_merge(register, anna, NOON, paid_until="2027-12-31")
    register.upgrade(KEY)
    [details] = register.read("merge_details", "details")
    snapshot: Any = CIPHER.decrypt(details)
    lowered = {"fee_lowered_from": "2026-05-01"}
    assert snapshot["target"]["columns"] == {"paid_until": "2026-12-31", **lowered}
    assert snapshot["duplicate"]["columns"] == {"paid_until": "2027-12-31", **lowered}
    assert snapshot["duplicate_consent"] == {"tasks": True}


@pytest.mark.parametrize("keys", [(), (Fernet.generate_key().decode(),)], ids=["none", "wrong"])
def test_without_the_data_key_nothing_changes(keys: tuple[str], register: Stored) -> None:
    duplicate = add_merge(register, add_member(register), NOON)
    before = register.columns()
    with pytest.raises(ConfigError, match="SAMTAL_DATA_KEY_FILE"):
        register.upgrade(*keys)
    assert register.columns() == before
    assert register.read("address_change", "member_id") == [duplicate]


def test_renamings_are_dated_from_the_change_log_and_the_merges(register: Stored) -> None:
    renamed, other_name, same_name = (add_member(register) for _ in range(3))
    for at in (NOON, datetime(2026, 5, 9, 23, tzinfo=UTC)):  # The second is on 10 May in Sweden.
        register.add("change_entry", record=str(renamed), effect="member_renamed", at=at)
    add_merge(register, other_name, NOON, name="Anne")
    add_merge(register, same_name, NOON)
    register.upgrade(KEY)
    days = dict(register.read("member", "id renamed_on"))
    assert [days[renamed], days[other_name], days[same_name]] == [may(10), may(5), None]


def test_erased_peoples_hashes_leave_clubs_and_merged_units(register: Stored) -> None:
    register.add("unit_version", unit="B", version=1, merged_into="C")
    register.add("unit_version", unit="C", version=1, merged_into="D")
    for number, (unit, was_pseudonymised) in enumerate((("club", 1), ("club", 0), ("B", 0)), 1):
        row = {"unit": unit, "identified_by": unit, "was_pseudonymised": bool(was_pseudonymised)}
        register.add("erased_index", new_from=may(number), **row)
    register.upgrade()
    hashes = register.read("erased_index", "unit identified_by", "new_from")
    assert hashes == [("A", None), ("club", "club"), ("D", "B")]


def test_screened_copy_of_an_import_gets_its_new_parts(register: Stored) -> None:
    def encrypted(**value: Any) -> bytes:
        return CIPHER.encrypt(value)  # type: ignore[arg-type]

    import_id = register.add("member_import", unit="A", details=encrypted(is_screened=True))
    sheet = {"rows": "r" * 100_000}
    copy = json.dumps({"encoding": None, "sheets": [sheet]}).encode()
    for start in (75_000, 0):
        content = encrypted(base64=b64encode(copy[start : start + 75_000]).decode())
        register.add("import_piece", import_id=import_id, start=start, content=content)
    register.upgrade(KEY)
    pieces: Any = map(CIPHER.decrypt, register.read("import_piece", "content", "start"))
    assert json.loads(b"".join(b64decode(piece["base64"]) for piece in pieces)) == {
        "encoding": None,
        "sheets": [sheet | {"comments": []}],
        "similar_rows": [],
    }


def test_stored_people_get_the_index_of_their_first_name(open_format: Open) -> None:
    stored = open_format("membership", create_format_2)
    keys = ["01" * 32, "02" * 32]
    stored.add("blind_key", sealed=CIPHER.encrypt({"keys": keys}))
    stored.add("unit", code="A", kind="party")
    member = add_member(stored, personal=CIPHER.encrypt({"name": "Anna-Karin Berg"}))
    erased = add_member(stored)
    named = stored.add("prospect", unit="A", personal=CIPHER.encrypt({"name": "ANNA-KARIN"}))
    nameless = stored.add("prospect", unit="A", personal=CIPHER.encrypt({"name": None}))

    stored.upgrade(KEY)

    expected = blind_index_of_first_name(Vault(CIPHER, blind_index_of_keys(keys)), "Anna-Karin")
    assert dict(stored.read("member", "id first_name_index")) == {member: expected, erased: None}
    assert dict(stored.read("prospect", "id first_name_index")) == {named: expected, nameless: None}


@pytest.mark.parametrize("table", ["member", "prospect", "application", "signature"])
def test_name_with_a_comma_is_indexed_again(open_format: Open, table: str) -> None:
    stored = open_format("membership", create_format_2)
    keys = ["01" * 32, "02" * 32]
    vault = Vault(CIPHER, blind_index_of_keys(keys))
    stored.add("blind_key", sealed=CIPHER.encrypt({"keys": keys}))
    stored.add("unit", code="A", kind="party")
    with stored.database.engine.begin() as connection:
        migrate._run(connection, migrate.PARTS[-1], "membership", "application_requests")
    person = {
        "personal": CIPHER.encrypt({"name": "Berg, Karin"}),
        "first_name_index": vault.index("first_name", "berg"),
    }
    if table == "member":
        add_member(stored, **person)
    else:
        stored.add(table, **person)

    stored.upgrade(KEY)

    assert stored.read(table, "first_name_index") == [vault.index("first_name", "karin")]
