"""Tests the limits of Excel exports."""

import pytest

from infra.core.errors import Invalid
from infra.database.fair_semaphore import AtCapacity, FairSemaphore
from infra.database.paging import Page
from infra.security import context
from infra.transport.api.results import RawResponse
from infra.transport.http import exports


@pytest.mark.parametrize(("value", "max_pages"), [(1, 61), ("x" * 5000, 5)], ids=["rows", "text"])
def test_endless_workbook_is_refused_early_with_remedy(value: object, max_pages: int) -> None:
    pages = iter([Page([[value]] * exports.PAGE_ROWS, "next")] * max_pages)
    with pytest.raises(Invalid, match=r"smaller `unit`.*`\.csv`"):
        exports.as_workbook(["value"], lambda _: next(pages))


def test_workbook_waiting_too_long_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    busy = FairSemaphore(1, timeout=0)
    monkeypatch.setattr(exports, "_WORKBOOKS", busy)
    with busy.acquire(), pytest.raises(AtCapacity):
        exports.table_as_workbook([["value"]])


def test_every_piece_of_a_download_is_read_for_its_caller() -> None:
    def read(cursor: int | None) -> tuple[bytes, int | None]:
        return str(context.current().caller).encode(), None if cursor else 1

    with context.use_context(context.NOTHING.of("warehouse", "SE")):
        pieces = RawResponse.streamed(read, "text/csv").body

    assert list(pieces) == [b"warehouse", b"warehouse"]
