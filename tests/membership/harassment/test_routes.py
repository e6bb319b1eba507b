"""HTTP tests for access control and access logging of harassment reports."""

import sqlite3
from contextlib import closing
from pathlib import Path
from uuid import uuid4

from tests.membership.requests import get, post, post_member, token_of
from tests.process import TIMEOUT_SECONDS, Running

SCOPES = "membership:read membership:personal"


def read(membership: Running, subject: str) -> list[str]:
    """Return the texts of the reports that the user `subject` can read."""
    headers = {
        "Authorization": f"Bearer {token_of(subject, '1280', SCOPES)}",
        "X-Purpose": "Trakasserier",
    }
    address = membership.url("membership") + "/harassment-reports"
    response = membership.http.get(address, headers=headers, timeout=TIMEOUT_SECONDS)
    return [item["text"] for item in response.json()["items"]]


def test_reading_report_is_recorded_in_access_log(membership: Running) -> None:
    contacts = [post_member(membership)["id"] for _ in range(2)]
    path, body = "/units/SE/harassment-contacts", {"members": contacts}
    of_district = token_of("the office", "skane", "membership:appoint")
    refused = membership.call("PUT", "membership", path, body, token=of_district)
    named = membership.call("PUT", "membership", path, body)
    report = {"id": str(uuid4()), "unit": "SE", "text": "Det som hände."}
    status, receipt = post(membership, "/harassment-reports", report, token=token_of("a member"))

    assert (refused.status_code, named.status_code, status) == (403, 200, 201)
    assert receipt == {"id": report["id"], "members": contacts}
    assert get(membership, "/harassment-contacts")["items"] == [{"unit": "SE", "members": contacts}]
    assert read(membership, contacts[1]) == ["Det som hände."]
    assert read(membership, "the office") == []
    with closing(sqlite3.connect(Path(membership.env["SAMTAL_HOME"]) / "membership.db")) as rows:
        query = "SELECT who FROM access_log WHERE member_id = ?"
        read_by = rows.execute(query, [report["id"].replace("-", "")]).fetchall()
    assert read_by == [(contacts[1],)]
