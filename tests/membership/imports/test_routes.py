"""Tests uploads over HTTP, with the real reader process and jobs."""

import csv
from base64 import b64encode
from pathlib import Path
from zipfile import ZipFile

import pytest

from infra.errors import Invalid
from services.membership.imports import sample
from tests.infra.tables.spreadsheets import SAVED
from tests.process import TIMEOUT_SECONDS, Running
from tests.uploads import Uploader


def read(membership: Running, path: str, token: str | None = None):
    headers = {"Authorization": f"Bearer {token or membership.token()}", "X-Purpose": "Import"}
    url = f"{membership.url('membership')}/imports{path}"
    return membership.http.get(url, headers=headers, timeout=TIMEOUT_SECONDS)


def test_sample_file_is_previewed_and_applied(membership: Running) -> None:
    uploader = Uploader(membership, membership.token(unit="1280"))
    import_id = uploader.upload(read(membership, "/sample.csv").content, "1280")
    counts = {"created": 5, "changed": 0, "ended": 0, "rejected": 1, "unchanged": 0}

    assert uploader.preview(import_id)["counts"] == counts
    assert membership.call("GET", "membership", "/members?unit=1280").json()["items"] == []
    applied = uploader.apply(import_id)

    assert (applied["status"], applied["counts"], applied["rows_done"]) == ("applied", counts, 6)
    amir = read(membership, f"/{import_id}/rows?status=created").json()["items"][1]
    assert (amir["number"], amir["values"]["name"]) == (3, "Amir Exempelsson")
    stored = read(membership, f"/../members/{amir['member_id']}").json()["personal"]
    assert (stored["street"], stored["language"]) == ("Provvägen 2", "en")
    rejected = read(membership, f"/{import_id}/rejected.csv").content.decode("utf-8-sig")
    (row,) = csv.DictReader(rejected.splitlines())
    assert (row["Medlemsnr"], row["problem"]) == ("EX-6", "email: Not an e-mail address.")


def test_import_is_hidden_from_units_above(membership: Running) -> None:
    import_id = Uploader(membership, membership.token(unit="1281")).announce(b"x", "1281")
    colleague = membership.token(unit="1281", subject="colleague")
    district = membership.token(unit="skane", subject="district")

    assert [each["is_mine"] for each in read(membership, "", colleague).json()["items"]] == [False]
    assert read(membership, "", district).json()["items"] == []
    for path in ("", "/table", "/rows", "/rejected.csv"):
        assert read(membership, f"/{import_id}{path}", district).status_code == 403
    path = f"/imports/{import_id}"
    assert membership.call("POST", "membership", f"{path}/apply", {}, colleague).status_code == 403
    assert membership.call("POST", "membership", f"{path}/cancel", {}, colleague).ok


def test_file_of_200_mb_is_refused_before_its_upload(membership: Running) -> None:
    body = {"unit": "SE", "name": "film.mp4", "size": 200_000_000}
    response = membership.call("POST", "membership", "/imports", body)
    assert response.status_code == 413
    assert "larger than 30 MB" in response.json()["errors"]["size"][0]


@pytest.mark.parametrize(
    ("offset", "content", "field"),
    [(0, "!!!!", "content"), (0, "åäöå", "content"), (0, "eA==", "content"), (1, "eHl6", "offset")],
)
def test_wrong_part_is_refused(membership: Running, offset: int, content: str, field: str) -> None:
    path = f"/imports/{Uploader(membership).announce(b'xyz')}/parts"
    response = membership.call("POST", "membership", path, {"offset": offset, "content": content})
    assert (response.status_code, list(response.json()["errors"])) == (422, [field])


def test_workbook_that_needs_gigabytes_fails_alone(membership: Running, tmp_path: Path) -> None:
    file, far = tmp_path / "far.xlsx", b'<row r="100000"><c r="ZZ100000"><v>1</v></c></row>'
    with ZipFile(SAVED / "opened_csv.xlsx") as source, ZipFile(file, "w") as archive:
        for name in source.namelist():
            archive.writestr(
                name, source.read(name).replace(b"</sheetData>", far + b"</sheetData>")
            )
    uploader = Uploader(membership)

    state = uploader.wait(uploader.upload(file.read_bytes()))

    assert (state["status"], state["problem"]["kind"]) == ("failed", "too_complex")


def test_demo_accepts_only_the_sample() -> None:
    sample.check_size(len(sample.CONTENT))
    sample.check_content(b64encode(sample.CONTENT).decode())
    with pytest.raises(Invalid, match="only its sample"):
        sample.check_size(len(sample.CONTENT) + 1)
    with pytest.raises(Invalid, match="only its sample"):
        sample.check_content(b64encode(sample.CONTENT.replace(b"Svea", b"Anna")).decode())
