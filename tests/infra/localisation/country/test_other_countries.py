"""Tests other countries than the default. One process runs one programme."""

import json
import os
import shutil
import subprocess
import sys
from datetime import date
from pathlib import Path
from typing import Any

import pytest

from infra.localisation.country.personal_numbers import rules_of
from infra.programme.faults import ProgrammeError
from infra.programme.loader import SHIPPED, load_programme

pytestmark = pytest.mark.slow

NORWEGIAN_NUMBER = "15108695088"

OBSERVE = """
import json, re
from datetime import date
from infra.localisation.country.phones import describe_formats
from infra.core.errors import Invalid
from infra.formats import ical
from infra.tables.cells import restore
from infra.validation.schema import load
from services.access.pages import files
from infra.localisation.country.contact_detection import find_contact_details
from services.membership.importing import sample
from services.membership.importing.field_types import FIELD_TYPES
from services.membership.member_details.schemas import MemberPatch

def patch(**values):
    try:
        return getattr(load(MemberPatch, values), next(iter(values)))
    except Invalid as error:
        return str(error.errors)

web = files.load_web_files()
pages = [web.find_page(path, None) for path in ("/out", "/start", "/join", "/ute", "/mot-oss")]
extras = [web.find_file(f"screens/volunteer/{name}") for name in ("worker.js", "app.webmanifest")]
print(json.dumps({
    "statuses": [page.status for page in pages],
    "pages": "".join(map(files.text_of, pages + extras)),
    "has_map": "map.json" in web.by_name,
    "phone": patch(phone="087 123 4567"),
    "prefix": describe_formats()["prefix"],
    "postal_code": patch(postal_code="D02 X285"),
    "personal_number": patch(personal_number="19800102-1230"),
    "union": patch(union={"organisation": "A", "consent_at": "2020-01-01T00:00:00Z"}),
    "language": patch(language="sv"),
    "cells": [restore("phone", "353871234567"), restore("unit", "101")],
    "contact": find_contact_details("Ring me on 087 123 4567").reason,
    "import_fields": list(FIELD_TYPES),
    "sample": sample.CONTENT.decode("utf-8-sig"),
    "calendar": ical.render("a", "A", date(2027, 1, 1), ()).decode(),
}))
"""


@pytest.fixture(scope="module")
def ireland() -> Any:
    environment = os.environ | {"SAMTAL_PROGRAMME": "ireland"}
    command = [sys.executable, "-c", OBSERVE]
    return json.loads(subprocess.check_output(command, env=environment))


def test_irish_pages_have_english_addresses_only(ireland: Any) -> None:
    assert ireland["statuses"] == [200, 200, 200, 404, 404]
    for swedish in ('"sv"', "sv.js", "/ute", "Sidan", "Logga in", "_language}", "_address}"):
        assert swedish not in ireland["pages"]
    assert not ireland["has_map"]


def test_irish_phones_and_eircodes_are_read(ireland: Any) -> None:
    assert ireland["phone"] == "+353871234567"
    assert ireland["prefix"] == "+353"
    assert ireland["postal_code"] == "D02 X285"
    assert ireland["cells"] == ["+353871234567", "101"]
    assert ireland["contact"] == "telephone_number"


def test_fields_that_the_programme_lacks_are_refused(ireland: Any) -> None:
    assert "stores no personal numbers" in ireland["personal_number"]
    assert "stores no trade unions" in ireland["union"]
    assert "Must be one of: en" in ireland["language"]
    assert not {"personal_number", "union.organisation", "language"} & {*ireland["import_fields"]}


def test_irish_files_follow_the_programme(ireland: Any) -> None:
    assert ireland["sample"].startswith("Member number,Name,E-mail,Phone,")
    assert "TZID:Europe/Dublin" in ireland["calendar"]


def test_norwegian_personal_numbers_come_from_stdnum() -> None:
    rules = rules_of("no.fodselsnummer")

    assert rules.normalise("151086 95088") == NORWEGIAN_NUMBER
    assert rules.birth_date(NORWEGIAN_NUMBER) == date(1986, 10, 15)
    assert rules.is_in("Hun har nummer 151086 95088.")
    assert not rules.is_in("Hun har nummer 151086 95089.")
    with pytest.raises(ValueError, match="check"):
        rules.normalise("15108695089")


@pytest.mark.parametrize(
    ("old", "new", "key"),
    [
        ('code = "IE"', 'code = "XX"', "country.code"),
        ('code = "IE"', 'code = "IE"\npersonal_number = "ie.nothing"', "country.personal_number"),
        ('code = "IE"', 'code = "IE"\npersonal_number = "ie"', "country.personal_number"),
        ('code = "IE"', 'code = "IE"\nprojection = "EPSG:1"', "country.projection"),
        ("[-11.0,", "[11.0,", "country.bounds"),
    ],
)
def test_loader_names_the_faulty_country_key(tmp_path: Path, old: str, new: str, key: str) -> None:
    folder = shutil.copytree(SHIPPED / "ireland", tmp_path / "programme")
    file = folder / "programme.toml"
    file.write_text(file.read_text("utf-8").replace(old, new), "utf-8")

    with pytest.raises(ProgrammeError) as refusal:
        load_programme(folder)

    assert [fault.key for fault in refusal.value.faults] == [key]
