"""Gives the web pages the party's configuration as JSON, shaped as in `web/texts/programme.js`."""

from collections.abc import Mapping
from dataclasses import asdict

import orjson

from infra.domain.organisation.role_scopes import sees_contact_details
from infra.localisation.country.countries import COUNTRIES
from infra.localisation.country.phones import describe_formats
from infra.localisation.texts import ADDRESSES, CATALOGUES, TEXTS
from infra.programme.current import PROGRAMME

MAP = PROGRAMME.folder / "map.json"
BASICS = ("languages", "country", "features", "levels", "topics")
DETAILS = (
    "minimum_age",
    "elections",
    "fees",
    "obligations",
    "counters",
    "goals",
    "activity_kinds",
    "course_kinds",
    "partners",
    "competences",
)
"""The keys of the party's configuration that are left out of the volunteers' page, for size."""


def programme_tag(*, with_details: bool) -> bytes:
    """Return a `<script>` that embeds the party's configuration in a page, to save a request."""
    programme = asdict(PROGRAMME)
    contents = {key: programme[key] for key in (*BASICS, *(DETAILS if with_details else ()))}
    contents["language_names"] = {key: texts["name"] for key, texts in CATALOGUES.items()}
    contents["locales"] = {key: texts["locale"] for key, texts in CATALOGUES.items()}
    contents["locales"][PROGRAMME.language] = f"{PROGRAMME.language}-{PROGRAMME.country.code}"
    contents["addresses"] = ADDRESSES
    contents["root"] = PROGRAMME.root.code
    contents["has_commitments"] = bool(PROGRAMME.commitments)
    contents["roles"] = {
        key: {
            "name": role.name,
            "responsibilities": sorted(PROGRAMME.responsibilities_of(key)),
            "board": role.board,
            "elected": role.elected,
            "expected_in": role.expected_in,
            "single": role.single,
        }
        for key, role in PROGRAMME.roles.items()
    }
    if with_details:
        contents["phones"] = describe_formats()
        contents["countries"] = COUNTRIES
        contents["guides"] = list(PROGRAMME.guides)
        contents["roles_with_contact_details"] = list(filter(sees_contact_details, PROGRAMME.roles))
        contents["has_map"] = MAP.is_file()
        contents["removed"] = [
            catalogue["takedowns"]["removed"] for catalogue in CATALOGUES.values()
        ]
        contents["built_in"] = _list_built_in_texts()
    body = orjson.dumps(contents).replace(b"<", rb"\u003c")
    return b'<script type="application/json" id="programme">' + body + b"</script>"


def read_map() -> bytes:
    """Return the programme's map as JSON, with each shape's district under `districts`.

    The districts let the pages draw a place whose branch does not exist, as in the demo.
    """
    country = orjson.loads(MAP.read_bytes())
    districts = {unit.code: unit.parent for unit in PROGRAMME.units if unit.kind == "branch"}
    return orjson.dumps(country | {"districts": districts})


def _list_built_in_texts() -> list[Mapping[str, str]]:
    """Return course titles and similar texts in all languages, as the services store only one."""
    courses = PROGRAMME.courses.values()
    texts = [
        PROGRAMME.annual_plan,
        PROGRAMME.introduction and PROGRAMME.introduction.title,
        *(template.title for template in PROGRAMME.templates),
        *(text for course in courses for text in (course.title, course.description)),
        *(
            {language: catalogue["purposes"][key] for language, catalogue in CATALOGUES.items()}
            for key in TEXTS["purposes"]
        ),
    ]
    return [built_in_text for built_in_text in texts if built_in_text]
