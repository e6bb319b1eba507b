"""Tests that reading personal data needs a scope and a purpose, and is logged."""

from base64 import urlsafe_b64encode
from dataclasses import replace
from uuid import UUID, uuid4

import pytest
from sqlalchemy import text, update
from sqlalchemy.exc import DBAPIError

from infra.core.errors import Invalid
from infra.database import Database
from infra.validation.query_strings import Paging
from services.membership.member_details.access_log import (
    ACCESS_KINDS,
    accesses_to_member,
    log_access,
)
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.vault import Vault
from services.membership.privacy.readers import export_accesses
from tests.membership.client import Client, token_of
from tests.membership.factories.members import create_member
from tests.membership.factories.personal_data import (
    SEEING,
    WHY,
    get_with_purpose,
    post_with_personal_data,
)
from tests.support import people

ALL = Paging(limit=100, cursor=None)
READING = "membership:read"


def note(database: Database, member_id: UUID, **changes: str) -> None:
    """Add an access log entry for the member."""
    entry = {"who": "someone", "purpose": WHY, "what": "read", **changes}
    with database.transaction() as session:
        log_access(session, members=[member_id], **entry)


def test_readings_for_mail_are_listed_as_the_latest_and_exported_all(
    database: Database, vault: Vault
) -> None:
    member_id = create_member(database, vault).id
    note(database, member_id, who="service:mail", what="mail", purpose="First")
    note(database, member_id, purpose="A call")
    note(database, member_id, who="service:mail", what="mail", purpose="Latest")

    with database.read_only() as session:
        listed = accesses_to_member(session, [member_id], ALL).items
        assert [entry.purpose for entry in listed] == ["Latest", "A call"]
        assert len(export_accesses(session, vault, member_id)) == 3


def test_read_with_purpose_returns_personal_data_and_is_logged(membership: Client) -> None:
    person = people.fake_person()
    member_id = post_with_personal_data(membership, **person)

    shown = get_with_purpose(membership, f"/members/{member_id}").json()

    assert shown["unit"] == "1280"
    assert shown["personal"].pop("union")["organisation"] == "Kommunal"
    assert shown["personal"] == {
        **dict.fromkeys(("member_number", "street", "postal_code", "city", "language", "gender")),
        "country": None,
        "name": person["name"],
        "email": person["email"],
        "phone": "+46" + person["phone"][1:].replace("-", ""),
        "personal_number": person["personal_number"].replace("-", ""),
        "birth_date": "1980-01-02",
        "affiliations": ["s-kvinnor"],
    }
    (row,) = membership.get("/me/access-log", membership.sign_in({"id": member_id}))["items"]
    assert row.pop("at").endswith("Z")
    assert row == {
        "member_id": member_id,
        "who": "test",
        "reader": None,
        "purpose": WHY,
        "what": "read",
    }


def test_read_without_purpose_omits_personal_data_and_logs_nothing(membership: Client) -> None:
    member_id = post_with_personal_data(membership)

    for scopes in (READING, SEEING):
        assert (
            "personal"
            not in get_with_purpose(membership, f"/members/{member_id}", None, scopes).json()
        )
        listed = get_with_purpose(membership, "/members?unit=1280", None, scopes).json()["items"]
        assert not any("personal" in row for row in listed)

    assert membership.access_log(member_id) == []


def test_purpose_header_without_personal_scope_returns_403(membership: Client) -> None:
    member_id = post_with_personal_data(membership)

    for path in (f"/members/{member_id}", "/members?unit=1280"):
        assert get_with_purpose(membership, path, scopes=READING).status_code == 403

    assert membership.access_log(member_id) == []


@pytest.mark.parametrize(
    "why",
    [
        "",
        "x" * 201,
        "ringer asa@example.se",
        "ringer 070-123 45 67",
        "19800102-1234",
        "om ٠٧٠١٢٣٤",
    ],
)
def test_purpose_must_be_valid_text_without_personal_data(membership: Client, why: str) -> None:
    member_id = post_with_personal_data(membership)

    # Send the header as UTF-8 bytes, because the HTTP client only encodes Latin-1.
    refused = get_with_purpose(membership, f"/members/{member_id}", why.encode().decode("latin-1"))

    assert refused.status_code == 422
    assert set(refused.json()["errors"]) == {"X-Purpose"}
    assert why == "" or why not in refused.text
    assert membership.access_log(member_id) == []


def test_export_requires_scope_and_purpose(membership: Client) -> None:
    member_id = post_with_personal_data(membership)

    assert (
        get_with_purpose(membership, f"/members/{member_id}/export", scopes=READING).status_code
        == 403
    )
    refused = get_with_purpose(membership, f"/members/{member_id}/export", None)
    assert refused.status_code == 422
    assert set(refused.json()["errors"]) == {"X-Purpose"}
    assert get_with_purpose(membership, f"/members/{uuid4()}/export").status_code == 404


def test_access_is_logged_only_for_members_on_returned_page(membership: Client) -> None:
    ids = [post_with_personal_data(membership, "0115") for _ in range(3)]

    page = get_with_purpose(membership, "/members?unit=0115&limit=2").json()["items"]

    assert [row["personal"]["name"] for row in page] == ["Åsa Öberg"] * 2
    seen = {row["id"] for row in page}
    for member_id in ids:
        whats = [row["what"] for row in membership.access_log(member_id)]
        assert whats == (["list"] if member_id in seen else [])


def test_reading_member_of_another_unit_is_forbidden(membership: Client) -> None:
    member_id = post_with_personal_data(membership, "0114")

    for path in ("", "/export"):
        assert (
            get_with_purpose(membership, f"/members/{member_id}{path}", unit="skane").status_code
            == 403
        )

    assert membership.access_log(member_id) == []


def test_access_log_is_paged_newest_first(any_database: Database, vault: Vault) -> None:
    member = create_member(any_database, vault)
    for number in range(5):
        note(any_database, member.id, who=f"reader {number}")
    note(any_database, uuid4())

    with any_database.read_only() as session:
        first = accesses_to_member(session, [member.id], replace(ALL, limit=3))
        rest = accesses_to_member(session, [member.id], replace(ALL, cursor=first.next))

    assert [row.who for row in (*first.items, *rest.items)] == [
        f"reader {n}" for n in (4, 3, 2, 1, 0)
    ]
    assert rest.next is None


@pytest.mark.parametrize("number", [2**63, -(2**63), 2**64 - 1])
def test_out_of_range_cursor_is_rejected(database: Database, number: int) -> None:
    cursor = urlsafe_b64encode(f"[{number}]".encode()).decode()
    with database.read_only() as session, pytest.raises(Invalid):
        accesses_to_member(session, [uuid4()], replace(ALL, cursor=cursor))


def test_access_log_includes_entries_of_merged_members(
    any_database: Database, vault: Vault
) -> None:
    kept, mistake, older, other = (create_member(any_database, vault).id for _ in range(4))
    with any_database.transaction() as session:
        for merged, into in ((mistake, kept), (older, mistake)):
            changed = {"status": "merged", "merged_into": into}
            session.execute(update(Member).where(Member.id == merged).values(changed))
    for member_id in (kept, mistake, older, other):
        note(any_database, member_id)

    with any_database.read_only() as session:
        known = merged_ids_of(session, kept)
        page = accesses_to_member(session, known, ALL)

    assert known[0] == kept
    assert [row.member_id for row in page.items] == [older, mistake, kept]


@pytest.mark.parametrize(
    "statement", ["UPDATE access_log SET who = 'nobody'", "DELETE FROM access_log"]
)
def test_database_rejects_update_and_delete_on_access_log(
    any_database: Database, vault: Vault, statement: str
) -> None:
    member = create_member(any_database, vault)
    note(any_database, member.id)

    _refused(any_database, statement)

    with any_database.read_only() as session:
        (kept,) = export_accesses(session, vault, member.id)
    assert kept["who"] == "someone"
    assert kept["purpose"] == WHY
    assert kept["what"] == "read"


def test_postgresql_rejects_truncating_access_log(postgresql: Database) -> None:
    _refused(postgresql, "TRUNCATE access_log")


def _refused(database: Database, statement: str) -> None:
    with pytest.raises(DBAPIError, match="only added to"), database.transaction() as session:
        session.execute(text(statement))


def test_every_access_kind_fits_in_its_column(any_database: Database, vault: Vault) -> None:
    member = create_member(any_database, vault)
    for what in ACCESS_KINDS:
        note(any_database, member.id, what=what, purpose="å" * 200, who="x" * 1000)

    with any_database.read_only() as session:
        entries = export_accesses(session, vault, member.id)
    assert [row["what"] for row in entries] == list(ACCESS_KINDS)


def test_duplicate_attempt_is_logged_against_existing_member(membership: Client) -> None:
    person = people.fake_person()
    member_id = post_with_personal_data(membership, **person)
    other = post_with_personal_data(membership, personal_number=None)
    dummy = post_with_personal_data(membership)
    number = {"personal_number": person["personal_number"]}
    request = {
        "unit": "1280",
        "joined_on": "2024-05-06",
        "source": "digital",
        "name": "Bo",
        **number,
    }
    token = token_of("bo")

    alone = membership.send("POST", "/members", request, token)
    batch = membership.send("POST", "/members/batch", {"items": [request]}, token)
    token = token_of("bo", scopes="membership:write membership:personal")
    patched = membership.send("PATCH", f"/members/{dummy}", number, token, "rättar")

    assert alone.status_code == 409
    assert batch.json()["rejected"] == 1
    assert patched.status_code == 409
    assert alone.json()["errors"] == batch.json()["results"][0]["errors"]
    assert "member_id" not in alone.json()
    log = membership.access_log(member_id)
    assert [(row["who"], row["what"]) for row in log] == [("bo", "duplicate")] * 3
    assert log[2]["purpose"] == "rättar"
    assert membership.access_log(other) == []


def test_registering_existing_prospect_again_is_logged(membership: Client) -> None:
    person = {"unit": "1280", "source": "digital", "phone": "070-174 06 41"}
    body = {**person, "consent_at": "2024-03-01T10:00:00Z"}
    prospect_id = membership.send("POST", "/prospects", body).json()["id"]

    again = membership.send("POST", "/prospects", body, token_of("bo"))

    assert again.json()["id"] == prospect_id
    log = membership.access_log(prospect_id)
    assert [(row["who"], row["what"]) for row in log] == [("bo", "duplicate")]
