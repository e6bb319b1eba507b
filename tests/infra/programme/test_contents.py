"""The checks of a programme's kinds, topics, commitments, templates, guides and courses."""

import shutil
from pathlib import Path

import pytest

from infra.programme.faults import ProgrammeError
from infra.programme.loader import OPTIONAL_FILES, find_folder, load_programme

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("file", "old", "new", "key"),
    [
        ("templates.toml", 'kind = "theme_meeting"', 'kind = "theme"', "templates[1].kind"),
        ("templates.toml", "[[3, 6], [8, 10]]", "[[6, 3]]", "templates[2].months"),
        ("templates.toml", ', en = "Maths help"', "", "templates[8].title"),
        ("templates.toml", '"maths_help"', '"decision_meeting"', "templates[8].members_may_host"),
        ("templates.toml", "annual_plan = ", "# ", "annual_plan"),
        ("privacy.toml", "{minimum_age} years", "{age} years", "privacy_notice.en"),
        ("guides.toml", "[guides.chair]", "[guides.chiar]", "guides.chiar"),
        ("courses.toml", 'kind = "member_', 'kind = "', "courses.member_education.kind"),
        ("programme.toml", "course.academy", "course.x", "commitments.campaign.academy.fact"),
        ("programme.toml", '["sv", "en"]', '["sv", "sv"]', "languages"),
        ("units.csv", "code,", '"code,', "row 1"),
        ("programme.toml", 'jobb = "arbete"', 'jobb = "work"', "topic_aliases.jobb"),
        ("programme.toml", "\nskola = ", "\nSkola = ", "topics.Skola"),
        ("programme.toml", ", conference = true", "", "activity_kinds"),
        (
            "programme.toml",
            ", conference = true",
            ", conference = true, board_only = true",
            "activity_kinds.conference.board_only",
        ),
        (
            "programme.toml",
            'fact = "role.union_leader"',
            'fact = "role.union_leader"\nyearly = true',
            "commitments.union.appoint_leaders.yearly",
        ),
    ],
)
def test_fault_names_its_file_and_key(
    tmp_path: Path, file: str, old: str, new: str, key: str
) -> None:
    folder = shutil.copytree(find_folder("sweden"), tmp_path / "own")
    (folder / file).write_text((folder / file).read_text().replace(old, new))

    with pytest.raises(ProgrammeError) as refusal:
        load_programme(folder)

    assert [(fault.file, fault.key) for fault in refusal.value.faults] == [(file, key)]


def test_first_contents_are_optional_except_a_promised_introduction(tmp_path: Path) -> None:
    without = shutil.ignore_patterns(*OPTIONAL_FILES)
    for name in ("ireland", "sweden"):
        shutil.copytree(find_folder(name), tmp_path / name, ignore=without)

    assert load_programme(tmp_path / "ireland").templates == []
    with pytest.raises(ProgrammeError, match=r"courses\.toml: introduction: Is missing"):
        load_programme(tmp_path / "sweden")


def test_goal_key_can_have_digits(tmp_path: Path) -> None:
    folder = shutil.copytree(find_folder("ireland"), tmp_path / "own")
    with (folder / "programme.toml").open("a") as file:
        file.write('\n[goals.members_2030]\nname = "Members"\ncounts = "members"\n')

    assert "members_2030" in load_programme(folder).goals
