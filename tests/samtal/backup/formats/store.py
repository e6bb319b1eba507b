"""Stores a format: a backup that this code has made, and what this code answers about it.

`make record-format` has pytest run this file, for the sake of its fixed clock. The people are
invented, and the backup is encrypted with the tests' data key.
"""

import json
import os
from contextlib import closing
from datetime import timedelta
from pathlib import Path

from infra.config import SERVICES
from infra.localisation import clock
from tests.contract.api import Api
from tests.contract.seeded_data import SeededData
from tests.samtal.backup.formats import answers, filling, unfinished_work
from tests.samtal.backup.formats.clocks import clock_from
from tests.samtal.backup.formats.tables import empty_lasting_tables
from tests.samtal.backup.installation import Installation
from tests.support.process import PROJECT, SHARED

FOLDER = Path(__file__).parent


def store(backup: Path, home: Path) -> None:
    """Fill an installation in `home`, back it up, and record its answers beside the backup."""
    samtal = Installation(home, SHARED)
    filling.live_through_the_past(samtal)
    with samtal.running() as system, closing(Api(system)) as api:
        seeded = SeededData(api)
        filling.fill(seeded)
        ids = unfinished_work.begin(seeded)
        api.stand_ins.clear()
        questions = answers.choose_questions(seeded)
        filling.run_every_job(system)
        samtal.samtal("verify")
    officer = seeded.officer.member_id

    samtal.env["SAMTAL_MAIL_RATE"] = "0"
    with samtal.running() as system:
        unfinished_work.queue_mail(system, ids)
        system.settle()
        unfinished_work.leave_dead_letter(system)

    # A whole minute passes, so that `answers.ask` can tell stored times from those of requests.
    stored_at = (clock.now() + timedelta(minutes=1)).replace(microsecond=0)
    with clock_from(stored_at + timedelta(seconds=2), samtal):
        samtal.samtal("backup", backup)
        with samtal.running() as system, closing(answers.api_of(system, officer)) as api:
            heads = {service: api.head(service) for service in SERVICES}
            for question in questions:
                question["answer"] = answers.ask(api, question, stored_at)
            feeds = {"heads": heads, "digests": answers.feed_digests(api, heads)}

    about = {"at": clock.rfc3339(stored_at), "officer": officer, "ids": ids, **feeds}
    lines = [json.dumps(line, ensure_ascii=False) + "\n" for line in (about, *questions)]
    backup.with_suffix(".jsonl").write_text("".join(lines), encoding="utf-8")
    assert [question for question in questions if "refused" in question["answer"]] == []


def test_store_format(tmp_path: Path) -> None:
    """`FORMAT` gives the number in the checkout of a commit that has no records."""
    number = os.getenv("FORMAT") or len(list(PROJECT.glob("docs/releases/[0-9]*.txt"))) + 1
    backup = tmp_path / f"{number}.backup"
    assert not (FOLDER / backup.name).exists(), "A stored format is never replaced."
    store(backup, tmp_path / "var")
    assert empty_lasting_tables(backup, tmp_path / "unpacked") == set()
    for file in (backup, backup.with_suffix(".jsonl")):
        (FOLDER / file.name).write_bytes(file.read_bytes())
