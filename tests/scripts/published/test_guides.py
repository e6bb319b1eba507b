"""Tests the guides that are generated for Help, and the check that each screen has a section."""

import json
from pathlib import Path

import pytest

from scripts.published import guides

FILES = {
    "docs/year.md": "# Year\n\n*[På svenska](sv/aret.md)*\n\n## Close it\n\nNow.\n",
    "docs/sv/aret.md": "# Året\n\n*[In English](../year.md)*\n\n## Stäng det\n\n"
    "![Bild](a.png)\n\n- [Stäng](#stäng-det) <b> [regler](../rules.md)\n",
    "web/routes.js": 'help: "year#close-it",',
}


@pytest.fixture
def project(tmp_path: Path) -> Path:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")
    return tmp_path


def test_translation_has_english_section_names_and_links_only_to_guides(project: Path) -> None:
    # An element is [tag, children]. A link also has the section that it leads to.
    link = ["a", ["Stäng"], "year#close-it"]
    item = ["li", [link, " <b> ", "regler"]]
    title = ["h1", ["Året"]]
    heading = ["h2", ["Stäng det"]]
    bullets = ["ul", [item]]
    assert json.loads(guides.generate(project)[Path("web/help/sv.json")]) == {
        "year": [title],
        "year#close-it": [heading, bullets],
    }


@pytest.mark.parametrize(
    ("name", "text"), [("web/routes.js", 'help: "year#open-it",'), ("docs/sv/aret.md", "# Året")]
)
def test_missing_section_is_reported(project: Path, name: str, text: str) -> None:
    assert guides.missing_sections(project) == []
    (project / name).write_text(text, "utf-8")
    [problem] = guides.missing_sections(project)
    assert problem.startswith(name)
