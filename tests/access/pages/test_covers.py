"""The generated covers."""

import xml.etree.ElementTree as ET
from io import BytesIO

import pytest
import requests
from PIL import Image

from services.access.pages import covers
from services.access.pages.branding import DEFAULT_COLOUR
from services.access.pages.tints import derive_tints
from tests.conftest import System
from tests.support.process import PROJECT


def fetch(system: System, path: str) -> requests.Response:
    return requests.get(f"{system.url('access')}{path}", timeout=90)


@pytest.mark.parametrize("kind", covers.ICON_OF_KIND)
def test_every_kind_has_a_small_svg_in_every_layout(embedded: System, kind: str) -> None:
    for layout in covers.LAYOUTS:
        response = fetch(embedded, covers.cover_url("#b5122e", kind, layout, "1280"))
        assert response.text == covers.cover_svg("#b5122e", kind, layout, "1280")
        assert ET.fromstring(response.text).tag.endswith("svg")
        assert int(response.headers["Content-Length"]) < 5000
        assert response.headers["Cache-Control"] == "max-age=86400"


def test_preview_is_drawn_only_in_the_partys_colour(embedded: System) -> None:
    colours = (DEFAULT_COLOUR, "#123456")
    own, other = (fetch(embedded, covers.preview_url(colour, "unit", "1280")) for colour in colours)
    assert own.content == other.content
    image = Image.open(BytesIO(own.content))
    assert image.format == "PNG"
    assert image.size == (1200, 630)


@pytest.mark.parametrize(
    "name",
    [
        "b5122e/users/tile-6.svg",
        "b5122e/users/tile-0.png",
        "b5122e/users/preview-0.svg",
        "b5122e/nothing/tile-0.svg",
        "%22%3E%3Cb%3E/users/tile-0.svg",
    ],
)
def test_unknown_cover_is_not_found(embedded: System, name: str) -> None:
    assert fetch(embedded, f"/covers/{name}").status_code == 404


@pytest.mark.parametrize("colour", ["#b5122e", "#ffdd00", "#0000ff", "#000000", "#ffffff"])
def test_icon_stands_out_from_its_bubble(colour: str) -> None:
    tints = derive_tints(colour)
    assert max(bytes.fromhex(tints["deep"][1:])[:2]) < 130
    assert min(bytes.fromhex(tints["pale"][1:])) > 200


def test_browser_has_the_same_number_of_variants() -> None:
    assert f"VARIANTS = {covers.VARIANTS};" in (PROJECT / "web/ui/cover_url.js").read_text()
