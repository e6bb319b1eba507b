"""The programme as the pages read it. `web/texts/programme.js` has the same shape."""

from dataclasses import asdict

import orjson
from phonenumbers import PhoneMetadata, country_code_for_region, region_code_for_country_code

from infra.programme.current import PROGRAMME
from infra.texts import ADDRESSES, CATALOGUES

MAP_FILE = "map.json"
BASICS = ("languages", "country", "features", "levels")
DETAILS = (
    "obligations",
    "goals",
    "meeting_kinds",
    "course_kinds",
    "partners",
    "leader_groups",
    "topics",
    "competences",
)
"""What the volunteer's page does without, since it must stay small."""


def programme_tag(*, with_details: bool) -> bytes:
    """Return the HTML element that carries the programme, so that a page needs no request."""
    decisions = asdict(PROGRAMME)
    contents = {key: decisions[key] for key in (*BASICS, *(DETAILS if with_details else ()))}
    contents["language_names"] = {key: texts["name"] for key, texts in CATALOGUES.items()}
    contents["locales"] = {key: texts["locale"] for key, texts in CATALOGUES.items()}
    contents["locales"][PROGRAMME.language] = f"{PROGRAMME.language}-{PROGRAMME.country.code}"
    contents["addresses"] = ADDRESSES
    contents["root"] = PROGRAMME.root.code
    contents["has_commitments"] = bool(PROGRAMME.commitments)
    contents["posts"] = {
        key: {
            "name": post.name,
            "areas": sorted(PROGRAMME.areas_of(key)),
            "board": post.board,
            "expected_in": post.expected_in,
            "single": post.single,
        }
        for key, post in PROGRAMME.posts.items()
    }
    if with_details:
        contents["phones"] = _phone_formats()
        contents["has_map"] = (PROGRAMME.folder / MAP_FILE).is_file()
    body = orjson.dumps(contents).replace(b"<", rb"\u003c")
    return b'<script type="application/json" id="programme">' + body + b"</script>"


def _phone_formats() -> dict[str, object]:
    """Return the rules of the phonenumbers library for the country, in JavaScript's syntax."""
    calling_code = country_code_for_region(PROGRAMME.country.code)
    # Countries that share a calling code also share the formats of the main one.
    metadata = PhoneMetadata.metadata_for_region(region_code_for_country_code(calling_code))
    formats = []
    for each in metadata.number_format if metadata else []:
        start = each.leading_digits_pattern[-1] if each.leading_digits_pattern else ""
        first_group = each.national_prefix_formatting_rule or r"\1"
        template = (each.format or "").replace(r"\1", first_group).replace("\\", "$")
        formats.append({"pattern": f"^(?={start}){each.pattern}$", "template": template})
    return {"prefix": f"+{calling_code}", "formats": formats}
