"""End-to-end tests of `samtal import`, including interrupted and repeated imports."""

import csv
from pathlib import Path
from unittest.mock import patch
from uuid import uuid4

import pytest
from stdnum.luhn import calc_check_digit

from infra.localisation import clock
from samtal.importing.upload import Upload
from tests.infra.tables.spreadsheets import SAVED
from tests.membership.factories.exports import EXAMPLES, Export
from tests.membership.factories.uploads import REGISTER
from tests.samtal.in_process import operate
from tests.support.process import ServiceProcess, eventually

ROWS = 200
NOTE = "x" * 9000
NAME = "Åsa Märta\r\nÖberg Söderström"
"""Makes the register so large that it is uploaded in two parts."""


def personal_number(number: int) -> str:
    born = f"19{50 + number % 50}0101"
    serial = f"{number // 50:03}"
    return f"{born}-{serial}{calc_check_digit(born[2:] + serial)}"


def register(folder: Path, unit: str, rows: int) -> Path:
    """Write a CSV file of members in Excel's format, and return its path.

    The members have no ids, and their join dates alternate between 2023 and 2024.
    """
    path = folder / "members.csv"
    lines = ["unit;joined_on;source;name;personal_number;note"]
    lines += [
        f'{unit};{2023 + n % 2}-03-04;import;"{NAME} {n % 40}";{personal_number(n)};{NOTE}'
        for n in range(rows)
    ]
    path.write_text("\r\n".join(lines), encoding="cp1252", newline="")
    return path


def goal(running: ServiceProcess, key: str, unit: str, year: int) -> int:
    return int(
        running.call("GET", "metrics", f"/goals/{key}?unit={unit}&year={year}").json()["value"]
    )


def members(running: ServiceProcess, unit: str) -> int:
    return goal(running, "members_total", unit, 2026)


def run_import(running: ServiceProcess, *arguments: object, ok: bool = True) -> list[str]:
    """Run `samtal import` and return its stdout lines followed by its stderr lines."""
    result = operate(running, "import", *arguments, ok=ok)
    return (result.stdout + result.stderr).splitlines()


@pytest.mark.slow
def test_interrupted_import_is_cancelled_and_can_be_repeated(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = register(tmp_path, "0180", ROWS)
    with patch.object(Upload, "apply", side_effect=KeyboardInterrupt):
        run_import(running, "members", path, ok=False)
    assert running.call("GET", "membership", "/imports").json()["items"][0]["status"] == "cancelled"

    assert f"{ROWS} created" in operate(running, "import", "members", path).stdout

    eventually(lambda: members(running, "0180") == ROWS, "each is counted once")
    years = {year: goal(running, "members_recruited", "0180", year) for year in (2023, 2024, 2026)}
    assert years == {2023: ROWS // 2, 2024: ROWS // 2, 2026: 0}


def test_creating_member_by_personal_number_is_idempotent(running: ServiceProcess) -> None:
    responses = []
    for _ in range(2):
        body = {
            "unit": "0182",
            "joined_on": "2025-01-02",
            "source": "digital",
            "name": "Bo Ek",
            "personal_number": personal_number(ROWS + 1),
        }
        responses.append(running.call("POST", "membership", "/members", body))
    assert [response.status_code for response in responses] == [201, 200]
    assert responses[0].json()["id"] == responses[1].json()["id"]


def test_course_completions_are_matched_by_member_number(
    running: ServiceProcess, tmp_path: Path
) -> None:
    course = {"kind": "digital_introduction", "title": "Välkommen", "always_open": True}
    session = running.call("POST", "training", "/courses", course).json()["id"]
    member = {"unit": "0183", "joined_on": "2025-01-02", "source": "digital", "name": "Cia Ek"}
    response = running.call("POST", "membership", "/members", {**member, "member_number": "M-17"})
    assert response.status_code == 201
    path = tmp_path / "deltagare.csv"
    rejects = tmp_path / "rejects.csv"
    path.write_text("Medlemsnr;Genomförd\nM-17;2025-02-03\nM-18;2025-02-03\n", encoding="utf-8")
    command = ["import", "completions", str(path), "--session", session, "--rejects", str(rejects)]

    def imported() -> str:
        return operate(running, *command, ok=False).stdout

    # Retry, because the training service receives the new member asynchronously.
    eventually(lambda: "1 created, 0 exists, 1 rejected" in imported(), "one is imported")
    assert "0 created, 1 exists, 1 rejected" in imported()
    assert rejects.read_text(encoding="utf-8-sig").splitlines()[1:] == [
        "M-18,2025-02-03,member_number: No member has this number."
    ]


def test_summary_reports_skipped_sheets_and_rejected_rows(running: ServiceProcess) -> None:
    lines = run_import(running, "members", SAVED / "members.xlsx", ok=False)
    assert "Sheet “Gammal” is not imported: it is hidden." in lines
    assert "members.xlsx: 3 created, 0 changed, 0 ended, 1 rejected, 0 unchanged" in lines
    assert [line[:27] for line in lines if line.startswith("row")] == [
        "row 7: The row is hidden or"
    ]
    assert "Totals and repeated headers are not imported: row 9." in lines
    members = running.call("GET", "membership", "/members?unit=1280&limit=500").json()["items"]
    assert [member["joined_on"] for member in members].count("2024-03-01") == 2


def test_options_choose_unit_columns_encoding_and_date_order(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = tmp_path / "klubb.csv"
    path.write_text("Medlemsnr;Namn;Började;Källa\nK-1;Bo Ek;2/1/2025;\n", encoding="cp850")
    columns = tmp_path / "columns.toml"
    columns.write_text('"Började" = "joined_on"', encoding="utf-8")
    options = ("--columns", columns, "--encoding", "cp850", "--date-order", "dmy", "--unit")
    refused = run_import(running, "members", path, *options, "Ystda", ok=False)
    assert "Did you mean Ystad (1286)?" in refused[-1]

    run_import(running, "members", path, *options, "Ystads arbetarekommun")

    (member,) = running.call("GET", "membership", "/members?unit=1286").json()["items"]
    assert member["joined_on"] == "2025-01-02"
    assert member["source"] == "import"


def test_unwatched_import_goes_on_with_windows_and_stops_at_a_rare_encoding(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = tmp_path / "gamla.csv"
    text = "Medlemsnr;Namn;Kommun\nE-1;Märta Sjögård;Ängelholm\n"
    path.write_text(text, encoding="mac_roman")

    lines = run_import(running, "members", path, ok=False)
    assert "  --encoding mac_roman (older Mac): Märta, Sjögård, Ängelholm" in lines
    assert "Nothing was imported" in lines[-1]
    assert "1 created" in run_import(running, "members", path, "--encoding", "mac_roman")[-1]

    path.write_text(text, encoding="cp1252")
    lines = run_import(running, "members", path)
    assert "The letters are read as Windows saves them: Märta, Sjögård, Ängelholm" in lines
    assert "1 unchanged" in lines[-1]


def test_conversations_with_duplicate_id_or_wrong_unit_are_rejected(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = tmp_path / "samtal.csv"
    first = uuid4()
    second = uuid4()
    rows = [f"{first};Lunds kommun", f"{first};1281", f"{second};Solna"]
    path.write_text("\n".join(["arena;Datum;id;Kommun", *(f"door;20250102;{r}" for r in rows)]))
    lines = run_import(running, "conversations", path, "--unit", "Skåne", ok=False)
    assert "samtal.csv: 1 created, 0 exists, 2 rejected" in lines
    assert "row 3: id: Row 2 has the same value. Keep one of them." in lines
    assert any(line.startswith("row 4: unit: Solna (0184) is not within") for line in lines)


def test_what_a_file_of_conversations_leaves_unclear_is_named(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = tmp_path / "samtal.csv"
    rows = ["2025-01-02;;", "2025-01-02;2;rymdfart", "2/1/2025;3;"]
    header = "id;Kommun;arena;Datum;Antal;Ämnen"
    path.write_text("\n".join([header, *(f"{uuid4()};1281;door;{row}" for row in rows)]), "utf-8")

    lines = run_import(running, "conversations", path, ok=False)

    assert "row 2: count: Is empty. Write the number, or remove the row." in lines
    assert "Topics that the party's or the campaign's list lacks are not counted: row 3." in lines
    assert "Choose the order with --date-order dmy, mdy or ymd." in lines
    lines = run_import(running, "conversations", path, "--date-order", "dmy", ok=False)
    assert "samtal.csv: 1 created, 1 exists, 1 rejected" in lines


@pytest.mark.slow
def test_problem_column_is_not_duplicated_when_rejected_rows_are_reimported(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path, first, second = (tmp_path / name for name in ("a.csv", "b.csv", "c.csv"))
    rows = "R-1;Åsa;Atlantis\nR-2;Bo\nR-3;Cia;1280;x\n"
    path.write_text(f"Medlemsnr;Namn;Kommun\n{rows}", encoding="utf-8")
    run_import(running, "members", path, "--rejects", first, ok=False)
    run_import(running, "members", first, "--rejects", second, ok=False)
    for file in (first, second):
        header, whole, *_ = csv.reader(file.read_text("utf-8").splitlines(), delimiter=";")
        assert header == ["\ufeffMedlemsnr", "Namn", "Kommun", "problem"]
        assert whole[:3] == ["R-1", "Åsa", "Atlantis"]
        assert len(whole) == 4
        assert file.stat().st_mode & 0o077 == 0
    *_, short, long = first.read_text("utf-8").splitlines()
    assert short[:6] == ";;;#3:", "a shifted row keeps only its number"
    assert long[:6] == ";;;#4:", "a shifted row keeps only its number"


def test_invalid_member_number_rejects_only_its_row(
    running: ServiceProcess, tmp_path: Path
) -> None:
    member = {"unit": "0186", "joined_on": "2025-01-02", "source": "digital", "name": "Di Ek"}
    running.call("POST", "membership", "/members", {**member, "member_number": "C-1"})
    path = tmp_path / "deltagare.csv"
    path.write_text(f"member_number;member_id\n{'x' * 50};\nC-1;{uuid4()}\n")
    lines = run_import(running, "completions", path, "--session", uuid4(), ok=False)
    assert "row 2: member_number: Not a member number." in lines
    assert "row 3: member_number: Another member than `member_id` has this number." in lines


@pytest.mark.slow
def test_newer_file_changes_members_after_confirming_leaves(
    running: ServiceProcess, tmp_path: Path
) -> None:
    def file(name: str, *rows: str) -> Path:
        header = "Medlemsnr;Namn;Kommunkod;Medlem sedan;Utträdesdatum;Orsak"
        (tmp_path / name).write_text("\n".join([header, *rows]), encoding="utf-8")
        return tmp_path / name

    old = file(
        "old.csv",
        "7003;Ulf Provsson;1266;2020-01-01;;",
        "7004;Åter Provsson;1266;2020-01-01;2022-01-01;Ej betalt",
        "7005;Rätt Provsson;1266;2023-01-01;;",
    )
    new = file(
        "new.csv",
        "7003;Ulf Provsson;1266;2020-01-01;2025-12-01;Egen begäran",
        "7004;Åter Provsson;1266;2025-02-02;;",
        "7005;Rätt Provsson;1266;2025-01-01;;",
    )
    run_import(running, "members", old)

    lines = run_import(running, "members", new, "--unit", "1266", ok=False)
    assert "Preview: 0 created, 2 changed, 1 ended, 0 rejected, 0 unchanged" in lines
    assert "ends 1 of 2 memberships. Nothing was changed. Confirm with --ended 1." in lines[-1]
    lines = run_import(running, "members", new, "--unit", "1266", "--ended", 1)
    assert "new.csv: 0 created, 2 changed, 1 ended, 0 rejected, 0 unchanged" in lines

    def goals() -> list[int]:
        recruited = [goal(running, "members_recruited", "1266", year) for year in (2023, 2025)]
        return [*recruited, goal(running, "members_left", "1266", 2025), members(running, "1266")]

    eventually(lambda: goals() == [0, 2, 1, 2], "the goals follow")


def test_file_with_some_columns_changes_only_those(running: ServiceProcess, tmp_path: Path) -> None:
    member = {"unit": "1267", "joined_on": "2025-01-02", "source": "digital", "name": "Di Ek"}
    running.call("POST", "membership", "/members", {**member, "member_number": "P-1"})
    path = tmp_path / "fees.csv"
    rows = "P-1;;Ek;2030-12-31\nP-1;;;2025-12-31\n"
    path.write_text(f"Medlemsnr;Förnamn;Efternamn;Betald till\n{rows}", encoding="utf-8")

    lines = run_import(running, "members", path, ok=False)

    assert any(line.startswith("Warning: 1 row has only half the name") for line in lines)
    (stored,) = running.call("GET", "membership", "/members?unit=1267").json()["items"]
    assert stored["paid_until"] == "2030-12-31"
    assert stored["source"] == "digital"


def test_import_on_terminal_waits_for_consent(running: ServiceProcess, tmp_path: Path) -> None:
    path = tmp_path / "new.csv"
    path.write_text("Medlemsnr;Namn;Kommun;Medlem sedan\nT-1;Bo Ek;1270;2025-01-02\n")
    with patch("samtal.importing.members.has_terminal", return_value=True):
        lines = run_import(running, "members", path, ok=False)

    assert any(line.startswith("Apply the file?") for line in lines)
    assert running.call("GET", "membership", "/members?unit=1270").json()["items"] == []


def test_script_stops_at_open_question_and_prints_its_flag(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = tmp_path / "paid.csv"
    year = clock.today().year - 1
    path.write_text(f"Medlemsnr;Namn;Kommun;Inbetald\nD-1;Dag Betalsson;1275;{year}-12-19\n")

    def fees() -> list[str]:
        members = running.call("GET", "membership", "/members?unit=1275").json()["items"]
        return [member["paid_until"] for member in members]

    lines = run_import(running, "members", path, ok=False)
    (line,) = (
        output_line for output_line in lines if "--answer paid_day:Inbetald=until" in output_line
    )
    assert line.endswith(f"Dag Betalsson will have paid until 19 December {year}.")
    assert fees() == []

    run_import(running, "members", path, "--answer", "paid_day:Inbetald=year_end")
    assert fees() == [f"{year}-12-31"]


@pytest.mark.parametrize("export", EXAMPLES, ids=lambda export: export.name)
def test_other_systems_export_gives_its_result(
    running: ServiceProcess, tmp_path: Path, export: Export
) -> None:
    answers = [f"--answer={key}={answer}" for key, answer in export.answers.items()]
    arguments = ("members", export.write(tmp_path), "--unit", export.unit, *answers)
    # The member who joins later is a rejected row, which gives the exit status 1.
    lines = run_import(running, *arguments, ok=export.name != "future.csv")
    assert any("left for a later file" in line for line in lines) == (export.name == "future.csv")
    export.check(running)


def test_unreadable_file_names_the_option_that_helps(running: ServiceProcess) -> None:
    lines = run_import(running, "members", SAVED / "members.xlsx", "--sheet", "Nej", ok=False)
    assert lines[-1] == "The option is --sheet."


@pytest.mark.slow
def test_untidy_register_gets_in_with_printed_answers(running: ServiceProcess) -> None:
    refused = run_import(running, "members", REGISTER, "--answer", "roles=all", ok=False)
    assert "Choose one of: add, invite, skip." in refused[-1]

    lines = run_import(running, "members", REGISTER)

    assert "  Add, but do not invite yet. Otherwise: --answer 'roles=invite|skip'" in lines
    assert "register.xlsx: 300 created, 0 changed, 0 ended, 0 rejected, 0 unchanged" in lines
    roles = running.call("GET", "membership", "/roles?unit=1281&own=true&role=chair")
    assert len(roles.json()["items"]) == 1


def test_script_ends_no_membership_and_opens_no_role_unasked(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = tmp_path / "month.csv"
    header = "Medlemsnr;Namn;Kommun;Status;Uppdrag"
    path.write_text("\n".join([header, *(f"U-{n};Bo Ek;1272;;" for n in range(1, 13))]))
    run_import(running, "members", path)
    path.write_text(f"{header}\nU-1;;;avliden;\nU-2;;;;kassör\nU-13;Al Ek;1272;;")

    with patch("samtal.importing.members.has_single_sign_on", return_value=True):
        lines = run_import(running, "members", path, ok=False)
        assert "month.csv: 1 created, 0 changed, 0 ended, 0 rejected, 2 unchanged" in lines
        lines = run_import(running, "members", path, "--ended", 1, "--answer", "roles=add")
    assert "month.csv: 0 created, 1 changed, 1 ended, 0 rejected, 1 unchanged" in lines


@pytest.mark.slow
def test_flags_decide_fields_coverage_and_year(running: ServiceProcess, tmp_path: Path) -> None:
    path = tmp_path / "fees.csv"
    year = clock.today().year

    def send(count: int, name: str, paid: int, *flags: str, ok: bool = True) -> list[str]:
        rows = (f"F-{n};{name};1273;{paid}-12-31" for n in range(1, count + 1))
        path.write_text("\n".join(["Medlemsnr;Namn;Kommun;Betald till", *rows]))
        return run_import(running, "members", path, "--unit", "1273", *flags, ok=ok)

    def missing() -> object:
        return running.call("GET", "membership", "/fees/counts?unit=1273").json()["missing"]

    def fees() -> set[str]:
        members = running.call("GET", "membership", "/members?unit=1273").json()["items"]
        return {member["paid_until"] for member in members}

    send(10, "Bo Ek", year)
    for count, flags, expected in ((9, ["--partial"], 0), (5, [], 0), (5, ["--complete"], 5)):
        send(count, "Bo Ek", year, *flags)
        assert missing() == expected

    lines = send(10, "Bo Alm", year, "--fees-only")
    assert "fees.csv: 0 created, 0 changed, 0 ended, 0 rejected, 10 unchanged" in lines

    assert send(10, "Bo Ek", year + 3, ok=False)[-1].endswith("Confirm with --any-year.")
    assert fees() == {f"{year}-12-31"}
    send(10, "Bo Ek", year + 3, "--any-year")
    assert fees() == {f"{year + 3}-12-31"}
