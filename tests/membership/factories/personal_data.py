"""Members with personal data, and requests that read it."""

from typing import Any

import requests

from tests.membership.client import Client
from tests.support import people

SEEING = "membership:read membership:personal"
WHY = "Välkomstsamtal"
PERSONAL_DATA = {
    "name": "Åsa Öberg",
    "birth_date": "1980-01-02",
    "union": {"organisation": "Kommunal", "official": True, "consent_at": "2024-05-06T10:00:00Z"},
    "affiliations": ["s-kvinnor"],
}


def get_with_purpose(
    membership: Client, path: str, why: str | None = WHY, scopes: str = SEEING, unit: str = "SE"
) -> requests.Response:
    """Send a GET request with an X-Purpose header. Pass `why=None` to omit the header."""
    return membership.send("GET", path, token=membership.token(scopes, unit), purpose=why)


def post_with_personal_data(membership: Client, unit: str = "1280", **told: Any) -> str:
    """Create a member and return its id."""
    person = {**people.fake_person(), **PERSONAL_DATA, **told}
    body = {"unit": unit, "joined_on": "2024-05-06", "source": "digital", **person}
    answer = membership.send("POST", "/members", body)
    assert answer.status_code == 201, answer.text
    return str(answer.json()["id"])
