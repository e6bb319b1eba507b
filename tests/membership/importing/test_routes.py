"""Tests uploads over HTTP, with the real reader process and jobs."""

from base64 import b64encode
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock
from uuid import uuid4
from zipfile import ZipFile

import pytest
from nameko.testing.services import worker_factory

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.file_parts import FilePartRequest
from infra.domain.organisation.units import VersionCache, load_tree
from infra.security import context
from infra.security.caller import Caller
from infra.security.scopes import SCOPES
from services.membership.importing import sample
from services.membership.importing.schemas import ImportRequest
from services.membership.member_details.permissions import PERSONAL_SCOPE
from services.membership.member_details.vault import Vault
from services.membership.register.fees.fee_lists import FEES_SCOPE
from services.membership.service import MembershipService
from tests.infra.tables.spreadsheets import SAVED
from tests.membership.client import Client
from tests.support.process import eventually
from tests.support.uploads import WAIT_SECONDS, Uploader


@pytest.fixture(scope="module")
def membership(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Client]:
    """Membership without `SHARED`, so that it starts the reader process."""
    with closing(Client.start(tmp_path_factory.mktemp("membership"))) as running:
        yield running


def test_sample_file_is_previewed_and_applied(membership: Client) -> None:
    uploader = Uploader(membership, membership.token(unit="1293"))
    import_id = uploader.upload(membership.with_purpose("/imports/sample.csv").content, "1293")
    counts = {"created": 6, "changed": 0, "ended": 0, "rejected": 0, "unchanged": 0}

    assert uploader.preview(import_id)["counts"] == counts
    assert membership.send("GET", "/members?unit=1293").json()["items"] == []
    applied = uploader.apply(import_id)

    assert applied["status"] == "applied"
    assert applied["counts"] == counts
    assert applied["rows_done"] == 6
    amir = membership.with_purpose(f"/imports/{import_id}/rows?status=created").json()["items"][1]
    assert amir["number"] == 3
    assert amir["values"]["name"] == "Amir Exempelsson"
    stored = membership.with_purpose(f"/imports/../members/{amir['member_id']}").json()["personal"]
    assert stored["street"] == "Provvägen 2"
    assert stored["language"] == "en"
    roles, finding = membership.with_purpose(f"/imports/{import_id}/findings").json()["findings"]
    assert roles["answer"] == "add"
    assert finding["title"] == "1 e-postadress är ogiltig"


@pytest.mark.parametrize(("step", "status"), [("read", "read"), ("preview", "previewed")])
def test_repeated_request_does_not_start_the_work_again(
    membership: Client, step: str, status: str
) -> None:
    uploader = Uploader(membership, membership.token(unit="1284"))
    import_id = uploader.upload(b"Medlemsnr;Namn\n17;Dag Ek", "1284")
    uploader.preview(import_id)
    body = {"id": str(uuid4())}
    uploader.call("POST", f"/{import_id}/{step}", body)
    uploader.wait(import_id)

    assert uploader.call("POST", f"/{import_id}/{step}", body)["status"] == status


def test_import_is_hidden_from_units_above(membership: Client) -> None:
    import_id = Uploader(membership, membership.token(unit="1281")).announce(b"x", "1281")
    colleague = membership.token(unit="1281", subject="colleague")
    district = membership.token(unit="skane", subject="district")

    assert [
        listed_import["is_mine"]
        for listed_import in membership.with_purpose("/imports", token=colleague).json()["items"]
    ] == [False]
    assert membership.with_purpose("/imports", token=district).json()["items"] == []
    for path in ("", "/table", "/rows", "/rejected.csv"):
        assert (
            membership.with_purpose(f"/imports/{import_id}{path}", token=district).status_code
            == 403
        )
    path = f"/imports/{import_id}"
    assert membership.send("POST", f"{path}/apply", {}, colleague).status_code == 403
    assert membership.send("POST", f"{path}/cancel", {}, colleague).ok


def test_listing_imports_needs_the_scopes_for_reading_one(membership: Client) -> None:
    import_id = Uploader(membership, membership.token(unit="1282")).announce(b"x", "1282")
    reader = membership.token(f"{FEES_SCOPE} {PERSONAL_SCOPE}", unit="1282", subject="reader")

    assert membership.with_purpose(f"/imports/{import_id}", token=reader).status_code == 403
    assert membership.with_purpose("/imports", token=reader).json()["items"] == []


def test_file_of_200_mb_is_refused_before_its_upload(membership: Client) -> None:
    body = {"unit": "SE", "name": "film.mp4", "size": 200_000_000}
    response = membership.send("POST", "/imports", body)
    assert response.status_code == 413
    assert "larger than 30 MB" in response.json()["errors"]["size"][0]


@pytest.mark.parametrize(
    ("offset", "content", "field"),
    [(0, "!!!!", "content"), (0, "åäöå", "content"), (0, "eA==", "content"), (1, "eHl6", "offset")],
)
def test_wrong_part_is_refused(membership: Client, offset: int, content: str, field: str) -> None:
    path = f"/imports/{Uploader(membership).announce(b'xyz')}/parts"
    response = membership.send("POST", path, {"offset": offset, "content": content})
    assert response.status_code == 422
    assert list(response.json()["errors"]) == [field]


def test_workbook_that_needs_gigabytes_fails_alone(membership: Client, tmp_path: Path) -> None:
    file = tmp_path / "far.xlsx"
    far = b'<row r="100000"><c r="ZZ100000"><v>1</v></c></row>'
    with ZipFile(SAVED / "opened_csv.xlsx") as source, ZipFile(file, "w") as archive:
        for name in source.namelist():
            archive.writestr(
                name, source.read(name).replace(b"</sheetData>", far + b"</sheetData>")
            )
    uploader = Uploader(membership)

    state = uploader.wait(uploader.upload(file.read_bytes()))

    assert state["status"] == "failed"
    assert state["problem"]["kind"] == "too_complex"


def test_demo_stores_only_the_sample(database: Database, vault: Vault) -> None:
    caller = Caller("test", frozenset(SCOPES), "SE", expires=0)
    service = worker_factory(
        MembershipService,
        caller=caller,
        database=database,
        settings=Mock(is_demo=True),
        tree=VersionCache(load_tree),
        vaults=Mock(open=lambda *_: vault),
    )
    request = ImportRequest(unit="SE", name="exempel.csv", size=len(sample.CONTENT))

    def send(content: bytes) -> str:
        part = FilePartRequest(offset=0, content=b64encode(content).decode())
        return service.upload_import_part(request.id, part).status

    with context.use_context(context.NOTHING.of(caller.subject, caller.unit)):
        with pytest.raises(Invalid, match="only its sample"):
            service.create_import(replace(request, size=1))
        service.create_import(request)
        with pytest.raises(Invalid, match="only its sample"):
            send(sample.CONTENT.replace(b"Svea", b"Anna"))
        assert send(sample.CONTENT) == "reading"


@pytest.mark.slow
def test_import_survives_a_stop_and_a_kill(tmp_path: Path) -> None:
    rows = [f"{number};Åsa Ek;1280;2020-01-01" for number in range(500)]
    content = "\n".join(["Medlemsnr;Namn;Kommun;Medlem sedan", *rows]).encode()
    fields = {"fields": ["member_number", "name", "unit", "joined_on"]}
    with closing(Client.start(tmp_path)) as running:
        import_id = Uploader(running).upload(content)
        Uploader(running).call("POST", f"/{import_id}/preview", fields)
        eventually(
            lambda: running.with_purpose(f"/imports/{import_id}").json()["rows_done"],
            "rows",
            WAIT_SECONDS,
        )
        assert running.stop() == 0
    with closing(Client.start(tmp_path)) as running:
        assert Uploader(running).wait(import_id)["counts"]["created"] == 500
        Uploader(running).call("POST", f"/{import_id}/apply", {})
        eventually(
            lambda: running.with_purpose(f"/imports/{import_id}").json()["rows_done"],
            "rows",
            WAIT_SECONDS,
        )
        running.kill()
    with closing(Client.start(tmp_path)) as running:
        state = Uploader(running).wait(import_id)
        members = running.call("GET", "membership", "/member-list/counts").json()["all"]
    assert state["status"] == "applied"
    assert state["counts"]["created"] == 500
    assert members == 500
