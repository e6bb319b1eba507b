"""Commands that bypass the API leave an entry in the change log."""

from contextlib import closing
from pathlib import Path
from unittest.mock import patch

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.database.change_log import ChangeEntry
from infra.events.losses import EventLoss
from infra.localisation import clock
from tests.samtal.in_process import samtal


@pytest.mark.slow
def test_each_command_is_recorded_once(tmp_path: Path) -> None:
    home = tmp_path / "var"
    backup = str(tmp_path / "night.backup")
    samtal(["migrate"], home, {})
    samtal(["backup", backup], home, {})
    with patch("samtal.backup.restore.catch_up"), patch("signal.signal"):
        samtal(["restore", "--replace", backup], home, {})
    with patch("infra.database.migrate.is_ready", return_value=False):
        samtal(["migrate", "--service", "membership"], home, {})
    samtal(["rotate-keys"], home, {})
    samtal(["finish-restore"], home, {})
    with closing(Database(f"sqlite:///{home}/membership.db", "membership")) as database:
        with database.transaction() as session:
            place = {"source": "access", "epoch": "earlier", "after": 7}
            session.add(EventLoss(**place, count=2, acknowledged=0, found_at=clock.now()))
        for _ in range(2):
            samtal(["acknowledge-loss"], home, {})
        with database.read_only() as session:
            query = select(ChangeEntry.operation).filter_by(unit="SE", who="samtal-cli")
            logged = sorted(session.scalars(query))
    assert logged == [
        "acknowledge_loss",
        "finish_restore",
        "migrate",
        "restore_backup",
        "rotate_keys",
    ]
