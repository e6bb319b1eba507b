"""Who can read an uploaded file, and for how long it is kept."""

from base64 import b64encode
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from uuid import UUID

import pytest
from cryptography.fernet import Fernet, InvalidToken
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database import Database
from infra.domain.file_parts import MAX_FILE_BYTES, PART_BYTES
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from services.campaign.uploads import files
from services.campaign.uploads.schemas import UploadPartRequest, UploadRequest
from tests.campaign.client import OFFICER, Client
from tests.campaign.factories.databases import sqlite_database
from tests.support import fork_server
from tests.support.process import DATA_KEY
from tests.support.table_uploads import KEY, read_table, upload_file

LIST = "Namn;Adress\nSiv Ek;Ågatan 4\n".encode()
CALLER = Caller("officer", frozenset(), "SE", expires=0)
READING = {"key": KEY, "headers": ["Adress"]}


def store(session: Session, size: int = len(LIST)) -> files.Upload:
    return files.create_upload(session, CALLER, UploadRequest(unit="SE", size=size)).value


def store_list(session: Session) -> files.Upload:
    upload = store(session)
    part = UploadPartRequest(key=KEY, offset=0, content=b64encode(LIST).decode())
    files.store_part(session, upload, part)
    return upload


def stored_ids(session: Session) -> set[UUID]:
    return set(session.scalars(select(files.Upload.id)))


@pytest.mark.slow
def test_file_of_several_parts_is_read(tmp_path: Path) -> None:
    """A shared installation would not start the reader's own process."""
    sqlite_database(tmp_path).close()
    padding = b" " * (PART_BYTES // 2) + b"\n"
    with closing(fork_server.start(["campaign"], tmp_path)) as running:
        table = read_table(running, LIST + padding * 2 + b"Bo Ek;Kvarnen 2", ["Adress"])
    assert table["rows"] == [["Siv Ek", "Ågatan 4"], ["Bo Ek", "Kvarnen 2"]]


def test_too_large_file_is_refused_before_it_is_sent(campaign: Client) -> None:
    status, problem = campaign.post("/uploads", {"unit": "SE", "size": MAX_FILE_BYTES + 1})
    assert status == 413
    assert "30 MB" in problem["detail"]


def test_only_the_uploader_with_the_key_can_read(campaign: Client) -> None:
    path = f"/uploads/{upload_file(campaign.process, LIST)}/table"
    colleague = campaign.token(OFFICER, "SE", subject="colleague")
    assert campaign.post(path, READING, token=colleague)[0] == 403
    status, problem = campaign.post(path, READING | {"key": Fernet.generate_key().decode()})
    assert status == 422
    assert list(problem["errors"]) == ["key"]
    assert campaign.post(path, READING)[0] == 200


def test_file_with_a_missing_part_is_not_read(campaign: Client) -> None:
    upload_id = campaign.create("/uploads", {"unit": "SE", "size": PART_BYTES + 3})
    last_part = {"key": KEY, "offset": PART_BYTES, "content": "YTti"}
    assert campaign.post(f"/uploads/{upload_id}/parts", last_part)[0] == 200
    assert campaign.post(f"/uploads/{upload_id}/table", READING)[0] == 404


def test_data_key_does_not_open_a_stored_file(session: Session) -> None:
    store_list(session)
    piece = session.scalars(select(files.UploadPiece.content)).one()
    assert Cipher([KEY]).decrypt(piece) == {"base64": b64encode(LIST).decode()}
    with pytest.raises(InvalidToken):
        Cipher([DATA_KEY]).decrypt(piece)


def test_file_is_gone_within_an_hour(
    any_database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    with any_database.transaction() as session:
        store_list(session)
        assert not files.delete_next_expired(session)
    later = clock.now() + timedelta(minutes=55)
    monkeypatch.setattr(clock, "now", lambda: later)
    with any_database.transaction() as session:
        newer = store(session)
        assert files.delete_next_expired(session)
        assert stored_ids(session) == {newer.id}
        assert session.scalar(select(files.UploadPiece)) is None


def test_expired_file_is_refused_before_the_job_has_run(session: Session, tree: Tree) -> None:
    upload = store_list(session)
    upload.expires_at = clock.now()
    with pytest.raises(NotFound):
        files.check_own_and_current(CALLER, tree, upload)


def test_uploaders_oldest_file_makes_room(session: Session) -> None:
    uploads = [store(session, MAX_FILE_BYTES) for _ in range(4)]
    assert stored_ids(session) == {upload.id for upload in uploads[1:]}
