"""Each fault of a programme's folder gets its file, its key and a remedy."""

from pathlib import Path

import pytest

from infra.core.errors import ConfigError
from infra.programme.counters import COUNTERS
from infra.programme.faults import ProgrammeError
from infra.programme.loader import SHIPPED, find_folder, load_programme
from tests.support.programmes import copy_programme, edit

TOML = "programme.toml"
CSV = "units.csv"
KILDARE = "kildare,Kildare,branch,east,247000"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    return copy_programme("ireland", tmp_path)


def test_goal_keeps_its_own_counter_when_samtal_gets_one_of_that_name(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(COUNTERS, "leaflets", COUNTERS["signatures"])
    assert load_programme(folder).goals["leaflets_delivered"].counts == "own.leaflets"


def refusal(folder: Path) -> str:
    with pytest.raises(ProgrammeError) as refused:
        load_programme(folder)
    return str(refused.value)


@pytest.mark.parametrize(
    ("file", "old", "new", "key", "remedy"),
    [
        (TOML, "time_zone", "timezone", "country.timezone", 'Did you mean "time_zone"?'),
        (TOML, "[roles.greeter]", "[role.greeter]", "role", 'Did you mean "roles"?'),
        (TOML, '"recruited"', '"recruits"', "goals.new_members.counts", 'mean "recruited"?'),
        (TOML, '"leaflets"', '"leaflet"', "goals.leaflets_delivered.counts", 'mean "leaflets"?'),
        (TOML, "counters.leaflets", "counters.signatures", "counters.signatures", "our_signatures"),
        (
            TOML,
            '["leadership"]',
            '["boss"]',
            "roles.convenor.responsibilities",
            "Use one of: leadership",
        ),
        (TOML, "Europe/Dublin", "Dublin", "country.time_zone", "Write its IANA name"),
        (TOML, '["en"]', '["en", "sv"]', "roles.convenor.name", "Has no text in sv. Write it"),
        (TOML, '["en"]', '["xx"]', "languages", "Use one of: en"),
        (TOML, '["leadership"]', '["fees"]', "roles", 'No role can appoint. Add "leadership"'),
        (TOML, "target = 600", 'target = "600"', "goals.new_members.target", "without quotes"),
        (TOML, "[levels.branch]", "[levels.club]", "levels.branch", "Add it"),
        (CSV, "branch,east,247000", "branch,,", "kildare.parent", "Write the code of a district"),
        (CSV, "branch,east,247000", "branch,East,", "kildare.parent", '"East" cannot be its'),
        (CSV, "branch,east,247000", "branch,cork,", "kildare.parent", "the code of a district"),
        (CSV, "Kildare,branch,east", "Kildare,club,cork", "kildare.kind", "Add [levels.club]"),
        (CSV, "kildare,", "cork,", "cork.code", "Give each unit its own"),
        (CSV, "kildare,", "kil dare,", "row 6.code", "Use letters, digits and hyphens"),
        (CSV, "kildare,Kildare", "kildare,", "row 6.name", "Add it"),
        (CSV, "247000", "247 000", "row 6.population", "Write only digits"),
        (CSV, "Kildare", "Kildare, North", "row 6", 'Put a name with "," in quotes'),
        (CSV, ",population", ",populaton", "row 1", 'Did you mean "population"?'),
        (CSV, "code,name,kind,parent,population\n", "", "row 1", "Begin the file with"),
        (CSV, ",population", ",merged_into", "kildare.merged_into", "code of another branch"),
    ],
)
def test_fault_names_file_key_and_remedy(
    folder: Path, file: str, old: str, new: str, key: str, remedy: str
) -> None:
    edit(folder / file, old, new)

    lines = refusal(folder).splitlines()

    assert any(f"{folder / file}: {key}: " in line and remedy in line for line in lines), lines


def test_broken_toml_names_its_line(folder: Path) -> None:
    edit(folder / TOML, '["en"]', '["en]')

    assert f"{folder / TOML}: " in refusal(folder)
    assert "line 3" in refusal(folder)


def test_unit_headings_can_have_capitals(folder: Path) -> None:
    units = load_programme(folder).units
    edit(folder / CSV, "code,name,kind", "Code,Name,KIND")

    assert load_programme(folder).units == units


def test_missing_file_is_named(folder: Path) -> None:
    (folder / CSV).unlink()

    assert f"{folder / CSV}: No such file or directory. Add the file" in refusal(folder)


def test_missing_folder_lists_shipped_programmes(tmp_path: Path) -> None:
    with pytest.raises(ConfigError, match=r"a programme.toml, or one of: ireland"):
        find_folder(str(tmp_path))


def test_semicolon_csv_from_excel_is_read(folder: Path) -> None:
    rows = [
        "code;name;kind;parent;latitude;",
        "all;Fair Fares;party;;;",
        "east;East;district;all;;",
        "dl;Dún Laoghaire, Rathdown;branch;east;53,29;",
        ";;;;;",
    ]
    (folder / CSV).write_bytes("\r\n".join(rows).encode("utf-8-sig"))

    branch = load_programme(folder).units[-1]

    assert branch.name == "Dún Laoghaire, Rathdown"
    assert branch.latitude == 53.29


def write_branches(folder: Path, *rows: str) -> None:
    """Replace the units. Each row has a branch's code, a comma and its `merged_into`."""
    above = ["name,kind,parent,code,merged_into", "All,party,,all,", "East,district,all,east,"]
    branches = [f"Branch {number},branch,east,{row}" for number, row in enumerate(rows)]
    (folder / CSV).write_text("\n".join([*above, *branches]), encoding="utf-8")


def test_code_that_has_lost_its_zero_is_refused(folder: Path) -> None:
    write_branches(folder, "114,", "115,", "1280,")

    assert "114.code: Seems to have lost a leading zero" in refusal(folder)
    assert "Write 0114, and give every branch's code 4 digits (2 to correct)" in refusal(folder)


def test_map_shows_that_every_code_has_lost_its_zero(folder: Path) -> None:
    write_branches(folder, "114,", "115,")
    (folder / "map.json").write_text('{"width": 1, "height": 1, "paths": {"0114": "M0 0z"}}')

    assert "Write 0114" in refusal(folder)


@pytest.mark.parametrize(
    "rows",
    [
        ("1,", "2,", "1000,"),
        ("10,", "20,", "100,"),
        ("0114,", "1280,", "north,"),
        ("114,0114", "0114,", "1280,"),
    ],
)
def test_counted_whole_and_merged_codes_have_lost_no_zero(
    folder: Path, rows: tuple[str, ...]
) -> None:
    write_branches(folder, *rows)

    assert len(load_programme(folder).units) == 5


def test_other_encoding_names_excel_format(folder: Path) -> None:
    (folder / CSV).write_bytes("code,name,kind,parent\nall,Éire,party,\n".encode("cp1252"))

    assert "CSV UTF-8" in refusal(folder)


def test_digest_follows_contents_and_not_location(folder: Path) -> None:
    shipped = load_programme(SHIPPED / "ireland").digest
    (folder / ".programme.toml").write_text("an editor's copy")
    assert load_programme(folder).digest == shipped

    edit(folder / CSV, KILDARE, f"{KILDARE}1")
    assert load_programme(folder).digest != shipped
