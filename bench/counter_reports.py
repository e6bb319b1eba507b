"""Compares batches of counter reports with batches of conversations, until they are counted."""

import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from uuid import uuid4

from bench.core_events import BATCH_SIZE, CONVERSATION, ROUNDS, Client, Item, Kind, connect
from bench.load import new_conversation
from bench.results import Results, Row, interleave, speed_row
from bench.system import BRANCHES, start_system, wait_until
from infra.localisation import clock
from infra.transport.http.batch import MAX_ITEMS
from tests.support.own_counter import write_programme

COUNTER_REPORT = Kind("campaign", "/counter-reports", "/counter-reports/batch", "own.%")


def measure(home: Path) -> Results:
    settings = {"SAMTAL_PROGRAMME": str(write_programme(home))}
    with (
        start_system(home, ["membership", "campaign", "metrics"], settings) as system,
        connect(system) as client,
    ):
        rates = {}
        for number in (BATCH_SIZE, 10 * BATCH_SIZE):
            contenders = {
                "counter reports": partial(rate, client, COUNTER_REPORT, new_report, number),
                "conversations": partial(rate, client, CONVERSATION, new_conversation, number),
            }
            rates[str(number)] = interleave(contenders, ROUNDS)
    return {"per_second": rates}


def new_report(number: int) -> Item:
    unit = BRANCHES[number % len(BRANCHES)]
    day = str(clock.today())
    return {"id": str(uuid4()), "counter": "leaflets", "unit": unit, "day": day, "count": 1}


def rate(client: Client, kind: Kind, new_item: Callable[[int], Item], number: int) -> float:
    """Return how many items a second are stored and counted, in batches that follow each other."""
    items = [new_item(n) for n in range(number)]
    client.wait_until_quiet()
    expected = client.total(kind) + number
    start = time.perf_counter()
    for first in range(0, number, MAX_ITEMS):
        client.system.post_batch(kind.service, kind.batch_path, items[first : first + MAX_ITEMS])
    return number / (wait_until(lambda: client.total(kind) == expected) - start)


def rows(results: Results) -> Iterator[Row]:
    for number, rates in results["per_second"].items():
        label = f"{int(number):,} counter reports in batches, compared with as many conversations"
        yield speed_row(label, rates["counter reports"], rates["conversations"], "counter reports")
