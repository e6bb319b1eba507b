"""Tests for the organisation's name, colour and logo."""

from base64 import b64encode
from collections.abc import Iterator

import pytest
import requests

from tests.access.client import signed_in
from tests.conftest import System

PNG = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"
SVG = b'<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>'


def data_url(kind: str, content: bytes) -> str:
    return f"data:image/{kind};base64,{b64encode(content).decode()}"


def get_branding(system: System, **headers: str) -> requests.Response:
    return requests.get(f"{system.url('access')}/access/organisation", headers=headers, timeout=90)


def patch_branding(
    system: System, token: str | None = None, **changes: object
) -> requests.Response:
    body = {"name": "Provpartiet", "colour": "#ffdd00", "logo": None, **changes}
    return system.call("PATCH", "access", "/organisation", body, token)


@pytest.fixture(autouse=True)
def restore(embedded: System) -> Iterator[None]:
    before = get_branding(embedded).json()
    yield
    assert patch_branding(embedded, **before).json() == before


@pytest.mark.parametrize(
    ("kind", "content"),
    [("png", PNG.ljust(100_000)), ("jpeg", b"\xff\xd8\xff\xe0"), ("webp", b"RIFF\n\0\0\0WEBPVP8L")],
    ids=["png", "jpeg", "webp"],
)
def test_settings_are_read_without_token(embedded: System, kind: str, content: bytes) -> None:
    tag = get_branding(embedded).headers["ETag"]
    logo = data_url(kind, content)
    assert get_branding(embedded, **{"If-None-Match": tag}).status_code == 304
    assert patch_branding(embedded, logo=logo).status_code == 200
    changed = get_branding(embedded, **{"If-None-Match": tag}).json()
    assert changed == {"name": "Provpartiet", "colour": "#ffdd00", "logo": logo}


@pytest.mark.parametrize(
    ("field", "value"),
    [
        pytest.param("logo", data_url("svg+xml", SVG), id="svg"),
        pytest.param("logo", data_url("png", SVG), id="svg-as-png"),
        pytest.param("logo", data_url("jpeg", PNG), id="png-as-jpeg"),
        pytest.param("logo", data_url("png", PNG.ljust(100_001)), id="large"),
        pytest.param("logo", data_url("png", PNG) + '"å', id="not-base64"),
        ("logo", "https://elsewhere.example/logo.png"),
        ("colour", "#ffdd00;color:red"),
        ("colour", "red"),
    ],
)
def test_unsafe_logo_or_colour_is_refused(embedded: System, field: str, value: str) -> None:
    response = patch_branding(embedded, **{field: value})
    assert response.status_code == 422
    assert list(response.json()["errors"]) == [field]


@pytest.mark.parametrize(("unit", "status"), [("SE", 200), ("skane", 403)])
def test_only_party_chair_changes_settings_until_signed_out(
    embedded: System, unit: str, status: int
) -> None:
    chair = signed_in(embedded, "chair", unit)
    token = chair.session()["token"]
    assert patch_branding(embedded, token).status_code == status
    chair.post("/access/sign-out")
    assert patch_branding(embedded, token).status_code == 403


def test_omitted_settings_are_kept(embedded: System) -> None:
    patch_branding(embedded)
    changed = embedded.call("PATCH", "access", "/organisation", {"colour": "#112233"})
    assert changed.json() == {"name": "Provpartiet", "colour": "#112233", "logo": None}
