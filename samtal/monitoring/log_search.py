"""Finds the log lines that belong to an id, and to the ids that those lines lead to.

    the id of            leads to                                         by the field
    a trace              its requests                                     trace_id
    an event             the request behind it                            event_id, event_ids
    an application form  its confirmation and its approval, and back      form_request_id
    a report             the report that replaced it                      corrects

The containers' logs come one after another, so a line can precede the line that leads to it. The
input can be read only once, so the latest part of it is kept, and searched again for each new id.
"""

import re
import zlib
from collections import deque
from collections.abc import Iterator, Set
from typing import Any

import orjson

MAX_KEPT_BYTES = 200 * 2**20
"""How much compressed input is kept. It holds all containers' logs, and fits in one's memory."""

DOCKER_STAMP = re.compile(rb"\| \d{4}-\S+ \{")
"""The time in nanoseconds that `docker compose logs --timestamps` puts before a line."""

Line = dict[str, Any]


class LogSearch:
    def __init__(self, first_id: str) -> None:
        self.ids = {first_id}
        self.found: list[Line] = []
        """The lines that `take` has not yet returned."""
        self._seen: set[bytes | tuple[int, int]] = set()
        self._kept: deque[tuple[int, bytes]] = deque()
        self._kept_bytes = 0
        self.blocks_read = 0

    def read(self, block: bytes) -> None:
        """Search the next whole lines of the input."""
        self._keep(block)
        new_ids = self._search(self.blocks_read, block, self.ids)
        while new_ids:
            self.ids |= new_ids
            found_ids = [self._search(n, zlib.decompress(kept), new_ids) for n, kept in self._kept]
            new_ids = set().union(*found_ids)

    def take(self) -> list[Line]:
        """Return the newly found lines. A summary has only the totals that concern the ids."""
        lines = self.found
        self.found = []
        return [
            line
            if self.is_of_request(line) or not line.get("totals")
            else line | {"totals": self._totals(line)}
            for line in lines
        ]

    def is_of_request(self, line: Line) -> bool:
        singles = ("correlation_id", "causation_id", "form_request_id", "trace_id", "event_id")
        ids = [
            *map(line.get, singles),
            *line.get("correlation_ids", []),
            *line.get("trace_ids", []),
        ]
        return not self.ids.isdisjoint(ids)

    def _keep(self, block: bytes) -> None:
        self.blocks_read += 1
        compressed = zlib.compress(block, level=1)
        self._kept.append((self.blocks_read, compressed))
        self._kept_bytes += len(compressed)
        while self._kept_bytes > MAX_KEPT_BYTES:
            self._kept_bytes -= len(self._kept.popleft()[1])

    def _search(self, block_number: int, block: bytes, ids: Set[str]) -> set[str]:
        """Note the block's lines that belong to the ids, and return the new ids that they give."""
        needles = [needle for needle in map(str.encode, ids) if needle in block]
        linked_ids: set[str | None] = set()
        for line_number, text in enumerate(block.split(b"\n") if needles else []):
            if not any(needle in text for needle in needles):
                continue
            try:
                line = orjson.loads(text[text.find(b"{") :])  # A log collector may add a prefix.
            except orjson.JSONDecodeError:
                continue
            linked_ids.update(self._linked_ids(line))
            # Saved logs overlap, and Docker's timestamp tells that two lines are the same.
            stamp = DOCKER_STAMP.search(text)
            key = text[stamp.start() :].rstrip() if stamp else (block_number, line_number)
            belongs = self.is_of_request(line) or self._is_about(line) or self._totals(line)
            if belongs and key not in self._seen:
                self._seen.add(key)
                self.found.append(line)
        return set(filter(None, linked_ids)) - self.ids

    def _linked_ids(self, line: Line) -> Iterator[str | None]:
        request_ids = line.get("correlation_ids", [])
        if line.get("trace_id") in self.ids:
            yield line.get("correlation_id")
        if line.get("event_id") in self.ids:
            yield from request_ids
        for request_id, event_ids in zip(request_ids, line.get("event_ids", []), strict=False):
            if not self.ids.isdisjoint(event_ids):
                yield request_id
        if "form_request_id" in line and self.is_of_request(line):
            yield from (line["form_request_id"], line.get("correlation_id"))
        for total in line.get("totals", []):
            if total.get("corrects") in self.ids:
                yield from total["report_ids"]

    def _totals(self, line: Line) -> list[Line]:
        return [total for total in line.get("totals", []) if self._is_about(total)]

    def _is_about(self, fields: Line) -> bool:
        """Whether a line or a total concerns a report or a unit that is being followed."""
        ids = [fields.get("unit"), fields.get("report_id"), *fields.get("report_ids", [])]
        return not self.ids.isdisjoint(ids)
