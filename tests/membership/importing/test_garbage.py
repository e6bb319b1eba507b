"""What a finished import leaves must be freed at once, because full collections are rare."""

import gc
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager

from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from tests.membership.factories.uploads import Upload, line


@contextmanager
def count_leftovers() -> Iterator[Counter[str]]:
    """Count, by class, the objects that the block leaves while no garbage is collected."""
    leftovers = Counter[str]()
    gc.collect()
    gc.disable()
    try:
        yield leftovers
        leftovers.update(type(value).__name__ for value in gc.get_objects(generation=0))
    finally:
        gc.enable()


def test_applying_leaves_no_events_and_no_cursors(database: Database, vault: Vault) -> None:
    upload = Upload(database, vault, line("1"), line("2")).preview()
    with count_leftovers() as leftovers:
        upload.apply()
    assert upload.statuses == ["created", "created"]
    assert leftovers["MemberJoined"] == 0
    assert leftovers["MemberChanged"] == 0
    assert leftovers["Cursor"] == 0


def test_payments_leave_nothing_for_each_column(database: Database, vault: Vault) -> None:
    Upload(database, vault, line("1")).preview().apply()
    upload = Upload(database, vault, line("1", paid=f"{clock.today().year}-12-31")).preview()
    with count_leftovers() as leftovers:
        upload.apply()
    assert upload.statuses == ["changed"]
    assert leftovers["AttributeState"] == 0
