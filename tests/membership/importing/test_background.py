"""Tests the background jobs that read, preview and apply an uploaded member file.

`Upload(...)` uploads a file and has it *read*, here in the test's own process. The *preview* gives
each row a status, such as "created" or "rejected", and changes no member. To *apply* the import is
to make the previewed changes. A *finding* is a remark or question to the uploader.

`line("7")` is a row for member number 7, by default named Åsa Ek and in the branch of Malmö (1280).
The header is row 1. The jobs work in steps: here a step reads two rows, or creates four members.

`upload.stored()` runs the clean-up job, and counts the remaining *pieces* of the uploaded file and
the previewed rows. A *protected* row is about a person with a protected identity (*sekretess*),
who must not be stored. The file is then replaced with a *screened* copy without that row.
"""

import gzip
from base64 import b64decode
from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from io import BytesIO
from itertools import zip_longest
from unittest.mock import Mock
from uuid import UUID, uuid4

import orjson
import pytest
from sqlalchemy import select
from xlsxwriter import Workbook

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.domain.organisation.units import VersionCache, load_tree
from infra.localisation import clock
from infra.security import context
from infra.validation.query_strings import Paging
from infra.validation.schema import load
from services.membership.importing import applying, chunks, row_lists, schemas, stopping
from services.membership.importing.field_types import restore_row
from services.membership.importing.files import reader
from services.membership.importing.models import FILE_ERASED
from services.membership.importing.pieces import ImportPiece
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.stored_rows import ImportRow
from services.membership.member_details.access_log import Access
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member
from services.membership.register.updates import update_member
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from tests.infra.tables.spreadsheets import SAVED
from tests.membership.concurrency import locked
from tests.membership.factories.members import (
    JOINED,
    count_members,
    create_member,
    leave,
    published_events,
    seed_member,
)
from tests.membership.factories.uploads import HEADER, OPERATOR, Stored, Upload, appoint, line

pytestmark = pytest.mark.slow

MALMO_REGISTRAR = context.NOTHING.of(caller="registrar", unit="1280")
"""The context of a request from Malmö's registrar. `NOTHING` is the empty context."""


@pytest.fixture(autouse=True)
def small_chunks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reader, "CHUNK_ROWS", 2)
    monkeypatch.setattr(applying, "CHUNK_WEIGHT", 4)


def test_preview_changes_nothing_and_equals_the_result(
    any_database: Database, vault: Vault
) -> None:
    database = any_database
    for number in ("1", "2", "3"):
        seed_member(database, vault, member_number=number, name="Åsa Ek")
    members_before = count_members(database)
    valid_lines = [line("1"), line("2", paid="2030-12-31"), line("3", left="2025-01-01"), line("4")]
    unknown_unit = line("5", unit="Atlantis")
    repeated_number = line("4")
    new_chair = line("6", role="ordf")
    upload = Upload(database, vault, *valid_lines, unknown_unit, repeated_number, new_chair)
    expected = ["unchanged", "changed", "ended", "created", "rejected", "rejected", "created"]

    # The preview describes each row, and changes nothing.
    assert upload.preview().statuses == expected
    _, paid_row, departed_row, new_row, unknown_unit_row, *_ = upload.rows
    assert paid_row.fields == ["paid_until"]
    assert departed_row.fields == ["left_on", "reason"]
    assert new_row.fields == []
    assert unknown_unit_row.fields == ["unit"]
    assert count_members(database) == members_before
    assert published_events(database) == []

    # Applying does what the preview said. The uploader confirms that one membership ends.
    assert upload.apply(ended=1).statuses == expected
    assert upload.state.status == "applied"
    assert count_members(database) == members_before + 2
    assert upload.stored() == Stored(pieces=0, rows=7)

    # The accepted rows would change nothing a second time.
    again = Upload(database, vault, *valid_lines, new_chair).preview()
    assert set(again.statuses) == {"unchanged"}


def test_restarted_and_parallel_jobs_count_each_row_once(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, *(line(str(number)) for number in range(1, 10)))
    upload.start_preview()

    # One preview job is killed after a step, and two others take turns to finish.
    killed, first, second = (upload.jobs.read_steps() for _ in range(3))
    next(killed)
    killed.close()
    assert upload.state.rows_done == 2
    list(zip_longest(first, second))
    assert [row.number for row in upload.rows] == list(range(2, 11))

    # The applying job is restarted after a step, with an empty cache.
    upload.start_applying()
    upload.jobs.apply_step()
    assert upload.state.rows_done == 4
    assert count_members(database) == 4
    upload.jobs = replace(upload.jobs, tree=VersionCache(load_tree))
    assert upload.apply().statuses == ["created"] * 9
    assert count_members(database) == 9


def test_preview_leaves_heavy_rows_for_later_chunks(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(reader, "CHUNK_ROWS", 500)
    numbers = [str(number) for number in range(1, 41)]
    for number in numbers:
        seed_member(database, vault, member_number=number, name="Åsa Ek")
    upload = Upload(database, vault, *(line(number, left="2025-01-01") for number in numbers))
    upload.start_preview()
    steps = upload.jobs.read_steps()

    next(steps)
    assert upload.state.rows_done == 25

    list(steps)
    assert upload.statuses == ["ended"] * 40
    assert [row.number for row in upload.rows] == list(range(2, 42))


@pytest.mark.parametrize(
    ("change", "rows_in_chunk"),
    [({"paid": f"{clock.today().year}-12-31"}, 4), ({"name": "Åsa Berg"}, 1)],
)
def test_chunk_has_more_payments_than_other_changes(
    database: Database, vault: Vault, change: dict[str, str], rows_in_chunk: int
) -> None:
    for number in "12345":
        seed_member(database, vault, member_number=number, name="Åsa Ek")
    upload = Upload(database, vault, *(line(number, **change) for number in "12345")).preview()
    upload.start_applying()
    upload.jobs.apply_step()
    assert upload.state.rows_done == rows_in_chunk


def test_row_is_compared_again_when_it_is_applied(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, line("1")).preview()
    seed_member(database, vault, member_number="1", name="Åsa Ek")
    assert upload.apply().statuses == ["unchanged"]
    assert count_members(database) == 1


def test_row_does_no_more_than_its_preview_said(any_database: Database, vault: Vault) -> None:
    """A row is rejected if the register has changed so that the row would do something else."""
    database = any_database
    renamed_id = seed_member(database, vault, member_number="71", name="Åsa Ek")
    payment = line("71", name="Åsa Ek", paid="2030-12-31")
    new_former_member = line("72", name="Nils Ny", left="2025-01-01")
    new_member = line("73", name="Ylva Ny")
    upload = Upload(database, vault, payment, new_former_member, new_member).preview()
    assert upload.statuses == ["changed", "created", "created"]

    # Åsa changes her name after the preview, so her row would now also restore the old name.
    with database.transaction() as session:
        member = locked(session, Member, renamed_id)
        update_member(session, member, MemberPatch(name="Åsa Ek Öberg"), vault, "import")
    # Nils is registered after the preview, so his row would now end a membership.
    registered_id = seed_member(database, vault, member_number="72", name="Nils Ny")
    members_before = count_members(database)

    assert upload.apply().statuses == ["rejected", "rejected", "created"]

    payment_row, former_member_row, _ = upload.rows
    assert payment_row.member_id == renamed_id
    assert payment_row.problem == applying.OUTDATED
    assert former_member_row.member_id == registered_id
    assert former_member_row.problem == applying.OUTDATED
    with database.read_only() as session:
        assert vault.decrypt(session.get_one(Member, renamed_id).personal)["name"] == "Åsa Ek Öberg"
        assert session.get_one(Member, registered_id).status == "member"
    assert count_members(database) == members_before + 1


def test_second_row_for_a_member_is_rejected(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, member_number="1")
    by_number = ";1;2030-01-01"
    somebody_else = ";8;"
    by_id = f"{member_id};;2031-01-01"
    content = f"id;Medlemsnr;Betald till\n{by_number}\n{somebody_else}\n{by_id}".encode()
    last = Upload(database, vault, content=content).preview().rows[-1]
    assert last.problem == "Row 2 is the same member. Keep one of them."


def test_ending_half_the_memberships_asks_first(database: Database, vault: Vault) -> None:
    for number in ("1", "2"):
        seed_member(database, vault, member_number=number, name="Åsa Ek")
    upload = Upload(database, vault, line("1", left="2025-01-01")).preview()
    assert upload.state.ends_many
    for wrong_count in (None, 2):
        with pytest.raises(Conflict, match="ends 1 of 2 memberships"):
            upload.apply(ended=wrong_count)
    assert published_events(database) == []
    assert upload.apply(ended=1).statuses == ["ended"]


@pytest.mark.parametrize("cause", ["role", "cancel"])
def test_stopped_import_lists_only_applied_rows(
    database: Database, vault: Vault, cause: str
) -> None:
    caller, role_id = appoint(database, vault, "registrar")
    upload = Upload(database, vault, *map(line, "123456"), caller=caller).preview()
    upload.start_applying()
    upload.jobs.apply_step()
    with upload.open() as (session, stored):
        if cause == "role":
            end_role(session, locked(session, HeldRole, role_id), clock.today())
        else:
            stopping.cancel_import(session, stored)
    while upload.jobs.apply_step():
        pass

    state = upload.state
    if cause == "cancel":
        assert state.status == "cancelled"
        assert state.problem is None
    else:
        assert state.status == "failed"
        assert state.problem.kind == "rights_ended"
    assert upload.statuses == ["created"] * 4
    assert count_members(database) == 5  # The four applied rows, and the uploader.
    assert upload.stored() == Stored(pieces=0, rows=4)


@pytest.mark.parametrize(
    ("role", "role_finding"), [("registrar", "role_rights:roles"), ("chair", "roles")]
)
def test_import_has_the_uploaders_rights(
    database: Database, vault: Vault, role: str, role_finding: str
) -> None:
    """Neither of Malmö's officers may import a member in Lund, and only the chair may give a role.

    A finding's key is its cause, and in a warning also the field. The registrar gets the warning
    `role_rights` about the field `roles`. The chair is asked `roles`: whether to add the role.
    """
    caller, _ = appoint(database, vault, role)
    with_role = line("1", role="Kassör")
    in_another_branch = line("2", unit="Lund")
    without_unit = line("3", unit="")
    upload = Upload(database, vault, with_role, in_another_branch, without_unit, caller=caller)

    assert upload.preview().statuses == ["created", "rejected", "created"]
    assert upload.apply().statuses == ["created", "rejected", "created"]

    assert list(upload.findings) == [role_finding, "other_unit"]
    assert count_members(database) == 3  # The two created members, and the uploader.
    with database.read_only() as session:
        assert set(session.execute(select(Access.who, Access.who_roles))) == {
            (caller.subject, role)
        }


def test_preview_shows_no_id_of_a_new_member(database: Database, vault: Vault) -> None:
    (row,) = Upload(database, vault, line("1")).preview().rows

    assert row.status == "created"
    assert row.member_id is None


@pytest.mark.parametrize(
    ("paid_until", "status", "logged"),
    [
        ("2030-12-31", "unchanged", ["duplicate"]),
        ("2001-12-31", "unchanged", ["duplicate"]),
        ("2031-12-31", "changed", ["duplicate", "patch"]),
    ],
)
def test_row_that_matches_a_member_is_logged(
    database: Database, vault: Vault, paid_until: str, status: str, logged: list[str]
) -> None:
    """The member's access log shows what the uploader learnt or changed.

    The preview reveals that the person is a member, which is logged as a check for duplicates,
    "duplicate". Applying a change is logged as "patch". An earlier `paid_until` changes nothing.
    """
    member = create_member(database, vault, member_number="7", paid_until=date(2030, 12, 31))
    content = f"member_number;paid_until\n7;{paid_until}".encode()

    upload = Upload(database, vault, content=content).preview().apply()

    with database.read_only() as session:
        entries = select(Access.what).filter_by(member_id=member.id).order_by(Access.id)
        assert session.scalars(entries).all() == logged
    assert upload.statuses == [status]


def test_imported_memberships_and_roles_are_marked_for_mail(
    database: Database, vault: Vault
) -> None:
    """The flags stop the welcome mail (`imported`), and the invitation to sign in (`uninvited`)."""
    Upload(database, vault, line("1", role="medlemsansvarig")).preview().apply()
    (_, join), (_, held_role) = published_events(database)
    assert join["imported"] is True
    assert held_role["uninvited"] is True


@pytest.mark.parametrize(("days", "veteran"), [(None, True), (200, True), (30, None)])
def test_imported_role_is_new_only_with_a_recent_day(
    database: Database, vault: Vault, days: int | None, veteran: bool | None
) -> None:
    """A role's holder is a `veteran` if it began over six months ago, or on an unknown day.

    A veteran may already have been trained for the role. Otherwise the event omits the flag.
    """
    since = clock.today() - timedelta(days=days) if days else ""
    content = f"{HEADER};Uppdrag sedan\n{line('1', role='kassör')};{since}".encode()
    Upload(database, vault, content=content).preview().apply()

    _, (_, event) = published_events(database)
    with database.read_only() as session:
        is_known = session.scalars(select(HeldRole.is_start_known)).one()
    assert is_known == bool(days)
    assert event.get("veteran") == veteran


def test_old_file_does_not_restore_an_ended_role(database: Database, vault: Vault) -> None:
    Upload(database, vault, line("1", role="registrar")).preview().apply()
    role_id = published_events(database)[-1][1]["role_id"]
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, UUID(role_id)), clock.today())

    # Even the answer that allows new roles for current and former officers does not restore it.
    answers = {"more_roles": "add"}
    upload = Upload(database, vault, line("1", role="registrar")).preview(answers)

    assert upload.statuses == ["unchanged"]
    assert list(upload.findings) == ["role_ended:roles"]


def test_export_has_no_row_of_another_person(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, member_number="1", name="Åsa Ek")
    Upload(database, vault, line("1", name="Bo Berg")).preview()
    with database.read_only() as session:
        (row,) = row_lists.export_import_rows(session, vault, member_id)
    assert row["status"] == "rejected"
    assert row["cells"] == []


def test_examples_are_deleted_with_the_file(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, line("1")).preview()
    assert upload.stored() == Stored(pieces=1, rows=1)
    assert upload.table.columns[1].examples == ["Åsa Ek"]
    assert upload.apply().stored() == Stored(pieces=0, rows=1)
    assert upload.table.columns[1].examples == []


def erase(database: Database, vault: Vault, member_id: UUID) -> None:
    """End the membership and erase the member, with party-wide rights unless a caller is set."""
    leave(database, member_id, clock.today())
    with database.transaction() as session:
        erase_member(session, vault, session.get_one(Member, member_id), lambda _: True)


def test_erasure_reaches_file_examples_and_unmatched_rows(database: Database, vault: Vault) -> None:
    erased_members_lines = [
        line("1"),
        line("1", name="Åsa Lind"),  # Her number, with another name.
        line("", unit="Atlantis"),  # Her name, in a row that matches no member.
        line("7") + ";a;b",  # Her name, in a row with too many cells.
    ]
    other_person = line("2", name="Bo Berg", unit="Atlantis")
    namesake = line("3")
    upload = Upload(database, vault, *erased_members_lines, other_person, namesake).preview()

    erase(database, vault, seed_member(database, vault, member_number="1", name="Åsa Ek"))

    assert [row.values.get("name") for row in upload.rows] == [None] * 4 + ["Bo Berg", "Åsa Ek"]
    assert "Åsa" not in str(upload.table)
    with upload.open() as (session, stored):
        rejects, _ = row_lists.rejected_lines(
            session, vault, OPERATOR, stored, Paging(), "Test", "en"
        )
    assert "Åsa".encode() not in rejects
    assert upload.stored() == Stored(pieces=0, rows=6)
    with pytest.raises(Conflict, match="a member was erased"):
        upload.start_preview()
    assert upload.apply().statuses == ["rejected"] * 5 + ["created"]


def test_erasure_stops_unpreviewed_upload_but_not_other_units(
    database: Database, vault: Vault
) -> None:
    """A party-wide erasure deletes the files of the member's unit and of the units above it.

    An upload that has no preview yet then fails. Åsa is in Malmö, so Stockholm keeps its file.
    """
    party_wide = Upload(database, vault, line("1"))
    in_stockholm = Upload(
        database, vault, line("1"), caller=replace(OPERATOR, unit="0180")
    ).preview()
    erase(database, vault, seed_member(database, vault, member_number="1", name="Åsa Ek"))
    assert party_wide.state.problem == schemas.ImportProblem(kind="erased", detail=FILE_ERASED)
    assert party_wide.stored() == Stored(pieces=0, rows=0)
    assert party_wide.table.columns == []
    assert in_stockholm.stored() == Stored(pieces=1, rows=1)
    assert in_stockholm.rows[0].values["name"] == "Åsa Ek"


def test_erased_members_row_is_emptied_and_not_applied(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, member_number="1", name="Åsa Ek")
    upload = Upload(database, vault, line("1", paid="2030-01-01")).preview()
    with database.transaction() as session:
        assert "Åsa Ek" in row_lists.export_import_rows(session, vault, member_id)[0]["cells"]
    erase(database, vault, member_id)
    (row,) = upload.apply().rows
    assert row.status == "rejected"
    assert row.values == {}
    assert row.member_id is None


def test_import_is_deleted_after_seven_days(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, line("1")).preview()
    upload.preview()  # A second preview replaces the first, so only one row is kept.
    assert upload.stored() == Stored(pieces=1, rows=1)
    with upload.open() as (_, stored):
        stored.expires_at -= timedelta(days=7)
    assert upload.stored() == Stored(pieces=0, rows=0)
    with upload.open() as (_, stored):
        assert stored is None


def test_rejected_rows_are_downloaded_in_pages(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, *(line(n, name="") for n in ("1", "2", "@3"))).preview()
    with upload.open() as (session, stored):
        read = partial(row_lists.rejected_lines, session, vault, OPERATOR, stored)
        first, cursor = read(Paging(limit=2), "Test", "en")
        last, end = read(Paging(limit=2, cursor=cursor), "Test", "en")
    cells = [csv_line.split(";")[0] for csv_line in (first + last).decode("utf-8-sig").splitlines()]
    assert cells == ["Medlemsnr", "1", "2", "'@3"]
    assert end is None


def test_file_is_joined_from_parts_in_any_order(database: Database, vault: Vault) -> None:
    lines = [line(str(number), name="x" * 9000) for number in range(200)]
    assert Upload(database, vault, *lines).state.rows == 200


@pytest.mark.parametrize(
    ("content", "kind"),
    [
        (b"\x89PNG\r\n\x1a\n\0\0", "not_a_table"),
        (b"PK\x03\x04 cut short", "damaged"),
        (HEADER.encode(), "empty"),
        (b"Namn;Kommun\n" + b"x" * 20_000 + b";1280", "too_complex"),
    ],
    ids=["picture", "archive", "header", "long row"],
)
def test_wrong_file_fails_with_its_kind(
    database: Database, vault: Vault, content: bytes, kind: str
) -> None:
    state = Upload(database, vault, content=content).state
    assert state.status == "failed"
    assert state.problem.kind == kind


def test_one_of_several_sheets_is_chosen(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, content=(SAVED / "two_lists.xlsx").read_bytes())
    assert upload.state.problem.kind == "sheet"
    sheet = upload.table.sheets[-1]
    upload.read(sheet=sheet)
    assert upload.state.status == "read"
    assert upload.state.problem is None
    assert upload.table.sheet == sheet


@pytest.mark.parametrize("fields", [["id"], ["id", "id"], ["id", "fax"], ["city", None]])
def test_wrong_fields_are_refused(database: Database, vault: Vault, fields: list) -> None:
    upload = Upload(database, vault, content=b"Medlemsnr;Namn\n1;Bo Ek")
    with pytest.raises(Invalid) as refusal:
        upload.start_preview(fields)
    assert list(refusal.value.errors) == ["fields"]
    assert upload.state.status == "read"


def test_unexpected_error_fails_the_import(database: Database, vault: Vault, monkeypatch) -> None:
    upload = Upload(database, vault, line("1")).preview()
    monkeypatch.setattr(chunks, "restore_row", Mock(side_effect=KeyError))
    with pytest.raises(KeyError):
        upload.apply()
    assert upload.state.problem.kind == "internal"
    assert upload.jobs.apply_step() is False


def test_stored_row_is_restored_with_its_types() -> None:
    union = {"organisation": "Kommunal", "consent_at": "2024-01-02T10:00:00Z"}
    values = {
        "id": str(uuid4()),
        "union": union,
        "phone": "0701740620",
    }
    row = load(RegisterRow, {**values, "birth_date": "1980-01-02"})
    assert restore_row(orjson.loads(orjson.dumps(row.member_fields))) == row


@pytest.mark.parametrize(
    ("header", "mark"),
    [("Skyddad identitet", "ja"), ("Sekretess", "X"), ("Adress", "Skyddade personuppgifter")],
)
def test_protected_row_is_dropped(database: Database, vault: Vault, header: str, mark: str) -> None:
    content = f"{HEADER};{header}\n{line('1', 'Sara Dold')};{mark}\n{line('2')};Nej"
    upload = Upload(database, vault, content=content.encode())
    assert "Sara" not in str(upload.table)

    assert "outside Samtal" in str(upload.preview().rows[0].problem)
    assert upload.apply().statuses == ["rejected", "created"]
    with database.read_only() as session:
        stored = [row.read_content(vault) for row in session.scalars(select(ImportRow))]
    assert "Sara" not in str(stored)


def read_stored_rows(database: Database, vault: Vault) -> str:
    """Return the text of the screened copy that has replaced the only upload."""
    with database.read_only() as session:
        piece = vault.decrypt(session.scalars(select(ImportPiece.content)).one())
    (sheet,) = orjson.loads(b64decode(piece["base64"]))["sheets"]
    return gzip.decompress(b64decode(sheet["rows"])).decode()


def test_protected_row_is_dropped_if_sorting_has_put_it_above_the_header(
    database: Database, vault: Vault
) -> None:
    content = f"{line('1', 'Alma Dold')};X\n{HEADER};Sekretess\n{line('2')};".encode()
    Upload(database, vault, content=content)

    rows = read_stored_rows(database, vault)
    assert "Åsa" in rows
    assert "Alma" not in rows


def test_protected_row_leaves_the_stored_file(database: Database, vault: Vault) -> None:
    # Row 1 is a title, row 2 the header, row 3 the protected Sara, and row 4 Åsa.
    content = f"Lista;Malmö;;;;;;;\n{HEADER};Sekretess\n{line('1', 'Sara Dold')};X\n{line('2')};"
    upload = Upload(database, vault, content=content.encode())

    # Choosing the title or Sara's own row as the header does not reveal her.
    for header_row in (1, 3):
        assert "Sara" not in str(upload.read(header_row=header_row).table)

    # The screened copy holds decoded text, so it cannot be read in another encoding.
    assert upload.read(encoding="cp850").state.problem.kind == "encoding"

    # With the right header, the rows keep their numbers, but Sara's details are not stored.
    assert [row.number for row in upload.read().preview().rows] == [3, 4]
    rows = read_stored_rows(database, vault)
    assert "Åsa" in rows
    assert "Sara" not in rows


def test_erasure_by_a_branch_does_not_stop_a_party_wide_import(
    database: Database, vault: Vault
) -> None:
    """An officer's erasure stops only uploads from the officer's own unit and the units below it.

    Head office can therefore still preview its file, which is deleted after the preview.
    """
    upload = Upload(database, vault, line("1"), line("2", name="Bo Berg"))
    member_id = seed_member(database, vault, member_number="1", name="Åsa Ek")
    with context.use_context(MALMO_REGISTRAR):
        erase(database, vault, member_id)

    assert "Åsa" not in str(upload.table)
    assert [row.values.get("name") for row in upload.preview().rows] == [None, "Bo Berg"]
    assert upload.stored() == Stored(pieces=0, rows=2)
    assert upload.apply().statuses == ["rejected", "created"]


def test_erasing_an_invented_member_empties_no_row_of_another_branch(
    database: Database, vault: Vault
) -> None:
    """Malmö's registrar registers and erases a member with the number of a person in Lund."""
    upload = Upload(database, vault, line("1", unit="1281")).preview()
    with context.use_context(MALMO_REGISTRAR):
        erase(database, vault, create_member(database, vault, member_number="1").id)

    assert upload.apply().statuses == ["created"]


def test_unreadable_file_is_kept_only_for_another_encoding(
    database: Database, vault: Vault
) -> None:
    damaged = Upload(database, vault, content=b"PK\x03\x04 cut short")
    assert damaged.stored() == Stored(pieces=0, rows=0)
    assert damaged.state.problem.kind == "damaged"

    upload = Upload(database, vault, content=b"Medlemsnr;Namn\n1;\xc5sa").read(encoding="utf-8-sig")
    assert upload.stored() == Stored(pieces=1, rows=0)
    assert upload.state.problem.kind == "encoding"
    with upload.open() as (_, stored):
        assert stored.expires_at <= clock.now() + timedelta(days=1)
    assert upload.read(encoding="cp1252").state.status == "read"


def test_screened_workbook_keeps_its_sheets_and_dates(database: Database, vault: Vault) -> None:
    file = BytesIO()
    with Workbook(file, {"default_date_format": "d/m/yy"}) as workbook:
        for name in ("Malmö", "Lund"):
            sheet = workbook.add_worksheet(name)
            sheet.write_row(0, 0, ["Medlemsnr", "Namn", "Kommun", "Medlem sedan", "Sekretess"])
            sheet.write_row(1, 0, [1, "Sara Dold", name, JOINED, True])
            sheet.write_row(2, 0, [2, "Åsa Ek", name, JOINED, False])
    upload = Upload(database, vault, content=file.getvalue())
    assert upload.table.sheets == ["Malmö", "Lund"]

    assert upload.read(sheet="Lund").preview().apply().statuses == ["rejected", "created"]

    assert "Sara" not in str(upload.rows)
    [(_, joined)] = published_events(database)
    assert joined["unit"] == "1281"
    assert joined["joined_on"] == str(JOINED)


@pytest.mark.parametrize("encoding", ["cp1252", "cp850", "utf-16"])
def test_screened_file_keeps_its_letters(database: Database, vault: Vault, encoding: str) -> None:
    content = f"{HEADER};Sekretess\n{line('1')};X\n{line('2', 'Åsa Öberg')};".encode(encoding)
    upload = Upload(database, vault, content=content).preview()
    assert upload.rows[1].values["name"] == "Åsa Öberg"


def test_database_dump_gives_no_details_where_it_has_none(database: Database, vault: Vault) -> None:
    header = "Medlemsnr;Namn;Kommun;c/o;Postort;Födelsedatum;Betald till;Avliden;Sekretess"
    content = f"{header}\n1;Bo Ek;1280;\\N;\\N;0000-00-00;0000-00-00;1900-01-01;NULL"
    fields = ["member_number", "name", "unit", "care_of", "city", "birth_date", "paid_until"]

    upload = Upload(database, vault, content=content.encode())
    upload.preview(fields=[*fields, "reason", None])

    assert upload.rows[0].values == {"member_number": "1", "name": "Bo Ek", "unit": "1280"}
    assert upload.state.open_questions == 0


def test_garbled_row_is_rejected_with_its_cause(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, line("1", "Ayşe Ek".encode().decode("cp1252")), line("2"))

    assert upload.preview().statuses == ["rejected", "created"]
    assert "garbled" in upload.findings


def test_screened_file_shows_only_remaining_words_and_takes_another_encoding(
    database: Database, vault: Vault
) -> None:
    content = f"{HEADER};Sekretess\n{line('1', 'Säde Dold')};X\n{line('2', 'Åsa Öberg')};"
    upload = Upload(database, vault, content=content.encode("cp1252"))
    assert "Åsa" in upload.table.readings[0].words
    assert "Säde" not in str(upload.table)
    assert upload.table.chosen_encoding is None

    upload.read(encoding="mac_roman")
    assert upload.table.chosen_encoding == "mac_roman"
    assert [reading.is_used for reading in upload.table.readings] == [False, True, False]
    assert "≈sa ÷berg" in str(upload.table.columns)

    assert upload.read(encoding="cp1252").preview().rows[1].values["name"] == "Åsa Öberg"
    upload.apply()
    assert upload.table.readings == []
