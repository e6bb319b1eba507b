"""Importing the register: a kill in the midst, repeats, and the years that rows are of."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from stdnum.luhn import calc_check_digit

from infra.config import SERVICES
from tests import fork_server
from tests.process import Running, eventually

ROWS = 4000


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """All services, embedded."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("imports"))
    yield running
    running.close()


def personal_number(number: int) -> str:
    born, serial = f"19{50 + number % 50}0101", f"{number // 50:03}"
    return f"{born}-{serial}{calc_check_digit(born[2:] + serial)}"


def register(folder: Path, unit: str, rows: int, first: int = 0) -> Path:
    """A file as Excel writes it, of members without ids who joined in 2023 and 2024."""
    path = folder / "members.csv"
    lines = ["unit;joined_on;source;name;personal_number"]
    lines += [
        f'{unit};{2023 + n % 2}-03-04;import;"Åsa\r\nÖberg {n}";{personal_number(n)}'
        for n in range(first, first + rows)
    ]
    path.write_text("\r\n".join(lines), encoding="cp1252", newline="")
    return path


def goal(running: Running, key: str, unit: str, year: int) -> int:
    return int(
        running.call("GET", "metrics", f"/goals/{key}?unit={unit}&year={year}").json()["value"]
    )


def members(running: Running, unit: str) -> int:
    return goal(running, "members_total", unit, 2026)


def import_members(running: Running, path: Path) -> str:
    home = Path(running.env["SAMTAL_HOME"])
    return fork_server.samtal(["import", "members", str(path)], home, running.env).stdout


@pytest.mark.long
def test_an_import_that_was_killed_is_gone_on_with_and_counted_once(
    running: Running, tmp_path: Path
) -> None:
    path = register(tmp_path, "0180", ROWS)
    importing = fork_server.fork(["import", "members", str(path)], running.env)
    eventually(lambda: members(running, "0180") > 0, "some are imported")
    importing.kill()
    importing.wait()
    kept = members(running, "0180")
    assert kept < ROWS, "it was killed in the midst of it"
    done = import_members(running, path)
    assert "0 rejected" in done
    assert f"{ROWS} created" not in done
    eventually(lambda: members(running, "0180") == ROWS, "each is counted once")
    assert f"0 created, {ROWS} exists, 0 rejected" in import_members(running, path)
    years = {year: goal(running, "members_recruited", "0180", year) for year in (2023, 2024, 2026)}
    assert years == {2023: ROWS // 2, 2024: ROWS // 2, 2026: 0}


def test_who_is_known_by_number_has_an_id_that_does_not_tell_it(
    running: Running, tmp_path: Path
) -> None:
    path = register(tmp_path, "0181", 1, first=ROWS)
    answers = []
    for _ in range(2):
        body = {
            "unit": "0182",
            "joined_on": "2025-01-02",
            "source": "digital",
            "name": "Bo Ek",
            "personal_number": personal_number(ROWS + 1),
        }
        answers.append(running.call("POST", "membership", "/members", body))
    assert [answer.status_code for answer in answers] == [201, 200]
    assert answers[0].json()["id"] == answers[1].json()["id"]
    assert "1 created" in import_members(running, path)


def test_completions_are_imported_by_member_number(running: Running, tmp_path: Path) -> None:
    course = {"kind": "digital_introduction", "title": "Välkommen", "always_open": True}
    session = running.call("POST", "training", "/courses", course).json()["id"]
    member = {"unit": "0183", "joined_on": "2025-01-02", "source": "digital", "name": "Cia Ek"}
    response = running.call("POST", "membership", "/members", {**member, "member_number": "M-17"})
    assert response.status_code == 201
    path, rejects = tmp_path / "deltagare.csv", tmp_path / "rejects.csv"
    path.write_text("Medlemsnr;Genomförd\nM-17;2025-02-03\nM-18;2025-02-03\n", encoding="utf-8")
    command = ["import", "completions", str(path), "--session", session, "--rejects", str(rejects)]
    home = Path(running.env["SAMTAL_HOME"])

    def imported() -> str:
        return fork_server.samtal(command, home, running.env, ok=False).stdout

    # Training hears of the member a little later.
    eventually(lambda: "1 created, 0 exists, 1 rejected" in imported(), "one is imported")
    assert "0 created, 1 exists, 1 rejected" in imported()
    assert rejects.read_text(encoding="utf-8-sig").splitlines()[1:] == [
        "M-18,2025-02-03,member_number: No member has this number."
    ]
