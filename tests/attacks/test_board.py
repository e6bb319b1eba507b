"""A treasurer and a nominating committee try to read more than their jobs need."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

from infra.localisation import clock
from tests.access.client import Member, ok
from tests.attacks.officers import BRANCH, EMBEDDED, Officers, send
from tests.conftest import System
from tests.support.workbooks import cells

pytestmark = EMBEDDED


@pytest.fixture
def officer(system: System) -> Iterator[Officers]:
    with closing(Officers(system)) as officers:
        yield officers


def ask(caller: Member, request: str, body: Any = None) -> Any:
    return send(caller.system, caller.session()["token"], f"membership {request}", body)


def agree(member: Member, *, offices: bool) -> None:
    consent = {"tasks": True, "offices": offices, "consent_at": "2024-01-01T10:00:00Z"}
    path = f"/members/{member.member_id}/willingness"
    ok(member.system.call("PATCH", "membership", path, consent))


def test_treasurer_records_a_fee_but_changes_and_reads_no_details(officer: Officers) -> None:
    treasurer = officer("treasurer")
    member = officer("secretary")
    path = f"/members/{member.member_id}"
    fee = {"paid_until": str(clock.today())}
    agree(member, offices=True)

    ok(ask(treasurer, f"PUT {path}/fee", fee))

    assert ask(treasurer, f"PUT {path}/fee", fee | {"email": "ny@example.se"}).status_code == 422
    assert ask(treasurer, f"PATCH {path}", fee).status_code == 403
    for read in ("/fees?fee_list=paid", "/roles", "/willing-members", f"{path}/profile"):
        text = str(ok(ask(treasurer, f"GET {read}")))
        assert member.member_id in text, read
        assert "@" not in text, read
    log = ok(member.call("GET", "membership", "/me/export"))["access_log"]
    assert (treasurer.member_id, "patch") in [(entry["who"], entry["what"]) for entry in log]


def test_committee_reads_contacts_only_of_nominees_and_candidates(officer: Officers) -> None:
    committee = officer("nominating_committee")
    nominator = officer("member")
    nominee, candidate, helper = (Member(officer.system, BRANCH) for _ in range(3))
    agree(candidate, offices=True)
    agree(helper, offices=False)
    body = {"unit": BRANCH, "name": nominee.name, "role": "Revisor"}
    theirs, own = (ok(ask(by, "POST /me/nominees", body))["id"] for by in (nominator, committee))

    def match(nomination_id: str, member: Member) -> int:
        request = f"POST /nominees/{nomination_id}/match"
        return int(ask(committee, request, {"member_id": member.member_id}).status_code)

    assert match(theirs, nominator) == 200
    assert match(theirs, nominee) == 200
    assert match(theirs, helper) == 409
    assert match(own, helper) == 403
    reads = ("/nominees", "/willing-members", "/roles", "/member-list", "/nominations")
    text = str([ok(ask(committee, f"GET {read}")) for read in reads])
    people = (nominee, candidate, helper, nominator, committee)
    assert [person.email in text for person in people] == [True, True, False, False, False]


def test_treasurer_imports_only_fees_and_sees_only_own_files(officer: Officers) -> None:
    treasurer = officer("treasurer")
    other = officer("treasurer")
    registrar = officer("registrar")
    body = {"unit": BRANCH, "name": "avgifter.csv", "size": 10}
    assert ask(treasurer, "POST /imports", body).status_code == 403
    own, *foreign = (
        ok(ask(by, "POST /imports", body | {"is_fees_only": True}))["id"]
        for by in (treasurer, other, registrar)
    )

    assert [own_import["id"] for own_import in ok(ask(treasurer, "GET /imports"))["items"]] == [own]
    for import_id in foreign:
        for part in ("", "/table", "/rows", "/findings", "/rejected.csv"):
            assert ask(treasurer, f"GET /imports/{import_id}{part}").status_code == 403
        assert ask(treasurer, f"POST /imports/{import_id}/cancel", {}).status_code == 403


def test_download_for_the_fee_system_is_audited_and_logged(officer: Officers) -> None:
    treasurer = officer("treasurer")
    chair = officer("chair")
    joiner = officer("member")

    download = ask(treasurer, "GET /fee-system/changes.xlsx")

    rows = str(cells(download.content))
    assert joiner.member_id in rows
    assert "@" not in rows
    assert ask(treasurer, "GET /fee-system/changes").status_code == 403
    assert "list_exported" in [entry["kind"] for entry in ok(ask(chair, "GET /audit"))["items"]]
    log = ok(joiner.call("GET", "membership", "/me/export"))["access_log"]
    assert (treasurer.member_id, "export") in [(entry["who"], entry["what"]) for entry in log]
